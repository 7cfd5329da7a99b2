/**
 * A bulk operation keeps at most this many calls in flight. A client sends them in few messages, but would
 * refuse many more.
 */
const chunkItemsMax = 1_024;

/** A chunk also ends once its values have this many characters in total. */
const chunkLengthMax = 8 * 1024 * 1024;

/** Runs the calls of a bulk operation side by side, a chunk at a time. Returns their results in order. */
export async function inChunks<Item, Result>(
  items: Iterable<Item> | AsyncIterable<Item>,
  call: (item: Item) => Promise<Result>,
  lengthOf: (item: Item) => number = () => 0,
): Promise<Result[]> {
  const results: Result[] = [];
  let chunk: Item[] = [];
  let length = 0;
  for await (const item of items) {
    chunk.push(item);
    length += lengthOf(item);
    if (chunk.length < chunkItemsMax && length < chunkLengthMax) continue;
    results.push(...(await Promise.all(chunk.map(call))));
    chunk = [];
    length = 0;
  }
  return results.concat(await Promise.all(chunk.map(call)));
}
