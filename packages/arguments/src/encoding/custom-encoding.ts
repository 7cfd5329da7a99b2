import { Buffer } from 'node:buffer';

import { KvError } from '@kv/errors';

import { isBytes, nameOfType } from './bytes.js';
import type { Codec } from './codec.js';

/** An encoding that the application supplies, for example for Dates, BigInts or MessagePack. */
// oxlint-disable-next-line typescript/no-explicit-any -- whatever type it is for
export interface CustomEncoding<Value = any> {
  /** Error messages call the encoding by this name. */
  readonly name: string;
  /** Returns bytes, or a string that is stored as UTF-8. */
  encode(value: Value): Uint8Array | string;
  /** @param bytes a copy of the stored bytes; `String(bytes)` gives their text */
  decode(bytes: Buffer): Value;
}

/** @throws TypeError if the object is not an encoding */
export function codecOfCustom<Given, Returned>(option: string, given: object): Codec<Given, Returned> {
  const encoding = given as CustomEncoding<unknown>;
  const { name, encode, decode } = encoding as Partial<typeof encoding>;
  if (typeof name !== 'string' || typeof encode !== 'function' || typeof decode !== 'function') {
    throw new TypeError(`${option}: { name, encode, decode } needs a string and two functions`);
  }
  return {
    plain(value, subject) {
      const encoded = attempt(`the ${subject} cannot be encoded as '${name}'`, () => encoding.encode(value));
      if (typeof encoded === 'string') return encoded;
      // Copy the bytes, because an encoder may reuse the buffer that it returns.
      if (isBytes(encoded)) return Buffer.from(encoded);
      throw new TypeError(
        `${option} '${name}': encode must return a string or a Uint8Array, not ${nameOfType(encoded)}`,
      );
    },
    decode(bytes, start, end, subject) {
      const own = Buffer.from(bytes.subarray(start, end));
      return attempt(`the stored ${subject} cannot be decoded as '${name}'`, () =>
        encoding.decode(own),
      ) as Returned;
    },
  };
}

function attempt<Result>(failure: string, act: () => Result): Result {
  try {
    return act();
  } catch (cause) {
    throw new KvError('invalid-argument', `${failure}: ${String(cause)}`, { cause });
  }
}
