/**
 * Returns the lists with one shared object for all that are equal. A cluster has few distinct lists of
 * owners, and data that every operation looks up should stay in the CPU cache.
 */
export function sharedLists(lists: Iterable<readonly number[]>): (readonly number[])[] {
  const different = new Map<string, readonly number[]>();
  return Array.from(lists, (list) => {
    const name = list.join();
    const known = different.get(name);
    if (known !== undefined) return known;
    different.set(name, list);
    return list;
  });
}
