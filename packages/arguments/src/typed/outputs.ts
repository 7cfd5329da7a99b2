/** Compares the outputs of a schema, which may hold anything: dates, maps, instances of classes, and circular references. */
import { isDeepStrictEqual } from 'node:util';
import { isDate, isMap, isSet } from 'node:util/types';

export type Fields = Record<string, unknown>;

/** The names and indexes that lead to a part of a value. */
export type Path = readonly string[];

/** Returns the paths of the smallest parts in which two outputs differ, each as text. It skips the pairs in `compared`, and adds to them. */
export function differences(
  first: unknown,
  second: unknown,
  compared = new Map<unknown, unknown>(),
): string[] {
  const found: string[] = [];
  const path: string[] = [];
  const compare = (one: unknown, other: unknown): void => {
    if (Object.is(one, other)) return;
    if (!hasParts(one) || !hasParts(other) || kindOf(one) !== kindOf(other)) {
      if (!isDeepStrictEqual(one, other)) found.push(JSON.stringify(path));
      return;
    }
    if (compared.get(one) === other) return;
    compared.set(one, other);
    const parts = partsOf(one);
    const otherParts = partsOf(other);
    for (const name of new Set([...Object.keys(parts), ...Object.keys(otherParts)])) {
      path.push(name);
      compare(fieldOf(parts, name), fieldOf(otherParts, name));
      path.pop();
    }
  };
  compare(first, second);
  return found;
}

/** Returns how far apart two outputs are in a part that `differences` has found. That is NaN unless both have a quantity there. */
export function distanceAt(part: string, first: unknown, second: unknown): number {
  const path = JSON.parse(part) as Path;
  return Math.abs(quantityOf(partAt(first, path)) - quantityOf(partAt(second, path)));
}

/** Reads a number, or a text such as `3 ms`. */
function quantityOf(value: unknown): number {
  if (typeof value === 'number') return value;
  return typeof value === 'string' && /^[\d.]+[ a-z]*$/.test(value) ? parseFloat(value) : NaN;
}

/** Returns whether two outputs like this one can differ although `differences` finds nothing. */
export function hidesState(output: object): boolean {
  const prototypes = new Set<object | null>();
  const objects = new Set([output]);
  for (const object of objects) {
    if (ArrayBuffer.isView(object) || kindOf(object) === 'RegExp') continue;
    prototypes.add(Object.getPrototypeOf(object) as object | null);
    const keys = Reflect.ownKeys(object);
    if (keys.length > (Array.isArray(object) ? object.length + 1 : Object.keys(object).length)) return true;
    // A getter is not called, because it could return new objects without end.
    const parts =
      isMap(object) || isSet(object)
        ? object
        : keys.map((key): unknown => Object.getOwnPropertyDescriptor(object, key)?.value);
    for (const part of parts) if (typeof part === 'object' && part !== null) objects.add(part);
  }
  return [...prototypes].some(hasPrivateFields);
}

/** Only the source of a class shows its private fields. Compilers for older targets turn them into calls such as `field.set(this, …)`. */
function hasPrivateFields(prototype: object | null): boolean {
  if (prototype === null || typeof prototype.constructor !== 'function') return false;
  if (['Object', 'Array', 'Date', 'Map', 'Set', 'URL'].includes(prototype.constructor.name)) return false;
  return (
    /\.#|(\.set|[pP]rivate\w*)\(this,|\[native code\]/.test(String(prototype.constructor)) ||
    hasPrivateFields(Object.getPrototypeOf(prototype) as object | null)
  );
}

/** Follows a path through objects and arrays. */
export function partAt(value: unknown, path: Path): unknown {
  return path.reduce((part, name) => (part as Fields | null | undefined)?.[name], value);
}

/** Returns `name=text` for each plain value inside `value`. It leaves out the objects in `seen`, and adds those that it visits. */
export function leavesOf(value: unknown, seen: Set<unknown>): string[] {
  const leaves: string[] = [];
  const parts: [string, unknown][] = [['', value]];
  for (const [name, part] of parts) {
    if (!isNested(part)) leaves.push(`${name}=${textOf(part)}`);
    else if (!seen.has(part)) {
      seen.add(part);
      for (const [step, inner] of entriesOf(part)) parts.push([Array.isArray(part) ? name : step, inner]);
    }
  }
  return leaves;
}

/** Returns a text for a plain value that the usual transforms keep: trimming, a change of case, and coercion to a number or a date. */
export function textOf(value: unknown): string {
  const text = String(isDate(value) ? value.toJSON() : value);
  return text
    .trim()
    .toLowerCase()
    .replace(/(?<=\d)(t00:00:00)?(\.000)?z$/, '');
}

/** Works like `Object.entries`, but takes a getter that throws for undefined. */
export function entriesOf(value: object): [string, unknown][] {
  return Object.keys(value).map((name) => [name, fieldOf(value, name)]);
}

export function isNested(value: unknown): value is object {
  return Array.isArray(value) || isObject(value);
}

export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && Object.prototype.toString.call(value) === '[object Object]';
}

function hasParts(value: unknown): value is object {
  return isNested(value) || isMap(value) || isSet(value);
}

/** Goes by the name of the class, because the parts of one output may come from different realms. */
function kindOf(value: object): unknown {
  return (Object.getPrototypeOf(value) as { constructor?: { name: string } } | null)?.constructor?.name;
}

function partsOf(value: object): Fields {
  if (!isObject(value)) return [...(value as Iterable<unknown>)] as unknown as Fields;
  if ((kindOf(value) ?? 'Object') === 'Object') return value;
  // A class may show its private fields only through getters. Those that return objects could go on without end.
  const parts = Object.fromEntries(entriesOf(value));
  for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(value))) {
    const part = fieldOf(value, name);
    if (typeof part !== 'object') parts[name] = part;
  }
  return parts;
}

function fieldOf(value: object, name: string): unknown {
  try {
    return (value as Fields)[name];
  } catch {
    return undefined;
  }
}
