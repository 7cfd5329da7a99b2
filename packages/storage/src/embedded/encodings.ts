import {
  type Codec,
  codecFor as codecAmong,
  codecs,
  type CustomEncoding,
  type DecodedTypes,
  type EncodableTypes,
  plainBytes,
  type TypeBy,
} from '@kv/arguments';

import { copyOf } from '../memory/records/copies.js';

/** The type that each named encoding returns. */
export interface Decoded extends DecodedTypes {
  /**
   * Returns views of the store's own memory, without a copy. They stay valid as long as you
   * hold them, whatever is written later, and must not be modified. Each one keeps up to 16 MiB
   * of memory from being freed.
   */
  readonly view: Uint8Array;
}

/** The type that each named encoding accepts. */
export interface Encodable extends EncodableTypes {
  readonly view: Uint8Array | string;
}

/** The name of a built-in encoding, which converts keys or values to bytes. */
export type Encoding = keyof Decoded;

/** The name of a built-in encoding, or a custom encoding. */
export type AnyEncoding = Encoding | CustomEncoding;

export type DecodedBy<E extends AnyEncoding> = TypeBy<E, Decoded>;
export type EncodableBy<E extends AnyEncoding> = TypeBy<E, Encodable>;

export type StoreCodec<E extends AnyEncoding> = Codec<EncodableBy<E>, DecodedBy<E>>;

export function codecFor<E extends AnyEncoding>(option: string, encoding: E): StoreCodec<E> {
  return codecAmong(option, encoding, storeCodecs);
}

const storeCodecs = {
  ...codecs,
  binary: { plain: plainBytes, decode: copyOf },
  view: {
    plain: plainBytes,
    decode: (bytes: Uint8Array, start: number, end: number) =>
      new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start),
  },
};
