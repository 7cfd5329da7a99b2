/** Returns the names of an object's methods, with the inherited ones. Symbols are left out, because only the language calls them. */
export function methodsOf(object: object): string[] {
  const names = new Set<string>();
  // The last prototype is `Object.prototype`, which may be of another realm than the test's.
  for (let owner = object; Reflect.getPrototypeOf(owner) !== null; owner = Reflect.getPrototypeOf(owner)!) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner)))
      if (typeof value === 'function' && name !== 'constructor') names.add(name);
  }
  return [...names].sort();
}
