export type Chunks = AsyncIterable<Uint8Array>;

/**
 * Reads the first bytes of an input, until they are enough or the input ends. The returned `chunks` has the whole input, these bytes
 * included.
 */
export async function peek(
  input: Chunks,
  isEnough: (head: Buffer) => boolean,
): Promise<{ head: Buffer; chunks: Chunks }> {
  const rest = input[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (!isEnough(head)) {
    const step = await rest.next();
    if (step.done === true) break;
    head = Buffer.concat([head, step.value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { head, chunks: chunks() };
}
