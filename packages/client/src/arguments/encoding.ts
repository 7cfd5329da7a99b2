import { Buffer } from 'node:buffer';

import {
  bytesOf,
  codecFor,
  type CustomEncoding,
  type DecodedTypes,
  type EncodableTypes,
  type Subject,
  type TypeBy,
} from '@kv/arguments';

/** Those that have a name. */
export type Encoding = keyof DecodedTypes;

/** By name, or of the application's own. */
export type AnyEncoding = Encoding | CustomEncoding;

export type Encodable<E extends AnyEncoding> = TypeBy<E, EncodableTypes>;
export type Decoded<E extends AnyEncoding> = TypeBy<E, DecodedTypes>;

export interface Codec<E extends AnyEncoding> {
  /** The encoding is `utf8`. */
  readonly isText: boolean;
  /** Bytes of the client's own: the caller may change what it passed in, while retries still send this. */
  encode(input: Encodable<E>, subject: Subject): Uint8Array;
  /** A copy: received bytes are a window into the whole message and would keep it in memory. */
  decode(bytes: Uint8Array, subject: Subject): Decoded<E>;
}

/** @param option where the encoding was given, for messages */
export function codecOf<E extends AnyEncoding>(option: string, encoding: E): Codec<E> {
  const codec = codecFor<Encodable<E>, Decoded<E>>(option, encoding);
  return {
    isText: encoding === 'utf8',
    encode(input, subject) {
      const plain = codec.plain(input, subject);
      return typeof plain === 'string' ? bytesOf(plain, subject) : Buffer.from(plain);
    },
    decode: (bytes, subject) => codec.decode(bytes, 0, bytes.length, subject),
  };
}

/** The generated messages want Buffers; a view, no copy. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
