import { decoderFor } from '@kv/arguments';

import { UnreadableInputError } from '../errors.js';
import { type Chunks, peek } from './peek.js';

const markBytes = 2;

/**
 * Converts UTF-16 with a byte order mark to UTF-8. UTF-8 is passed on unchanged, so that an invalid byte fails only its own line.
 *
 * @throws UnreadableInputError if the input is invalid UTF-16, or begins with a zero byte as unmarked UTF-16 does
 */
export async function* utf8Of(input: Chunks): AsyncGenerator<Uint8Array, void, undefined> {
  const { head, chunks } = await peek(input, ({ length }) => length >= markBytes);
  if (head.subarray(0, markBytes).includes(0)) {
    throw new UnreadableInputError(
      'the input has zero bytes: save it as UTF-8, or as UTF-16 with a byte order mark',
    );
  }
  const decoder = decoderFor(head);
  if (decoder.encoding === 'utf-8') {
    yield* chunks;
    return;
  }
  const converted = (chunk?: Uint8Array): Buffer => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw new UnreadableInputError(
        'the input has the byte order mark of UTF-16, but a character in it is damaged or cut off',
      );
    }
  };
  for await (const chunk of chunks) yield converted(chunk);
  yield converted();
}
