import { KvError } from '@kv/errors';

import { decodeText, nameOfType, plainBytes, plainText } from './bytes.js';
import type { Codec } from './codec.js';
import { codecOfCustom, type CustomEncoding } from './custom-encoding.js';
import { parseJson, toJson } from './json.js';
import { withoutRounding } from './large-integers.js';

/** The type that each encoding returns. */
export interface DecodedTypes {
  /**
   * Returns text. Invalid UTF-8 is refused on reading and writing, because replacing it would
   * silently lose data.
   */
  readonly utf8: string;
  readonly json: unknown;
  /** Returns a copy of the stored bytes. */
  readonly binary: Uint8Array;
}

/** The type that each encoding accepts. A string is stored as UTF-8. */
export interface EncodableTypes {
  readonly utf8: string | Uint8Array;
  /** Accepts what JSON can hold. Anything else is refused, with its path in the error message. */
  readonly json: unknown;
  readonly binary: string | Uint8Array;
}

/** Looks up the type of a named encoding in `Types`, or infers the type of a custom encoding. */
export type TypeBy<Encoding, Types> = Encoding extends keyof Types
  ? Types[Encoding]
  : Encoding extends CustomEncoding<infer Value>
    ? Value
    : never;

export const codecs: {
  readonly [Name in keyof DecodedTypes]: Codec<EncodableTypes[Name], DecodedTypes[Name]>;
} = {
  utf8: { plain: plainText, decode: decodeText },
  json: {
    plain: (value, subject, replaced) => withoutRounding(toJson(value, subject), replaced),
    decode: parseJson,
  },
  binary: { plain: plainBytes, decode: (bytes, start, end) => new Uint8Array(bytes.subarray(start, end)) },
};

/**
 * @param option the name of the option, for error messages
 * @param named the encodings that can be chosen by name
 * @throws TypeError, or KvError `invalid-argument` for an unknown name
 */
export function codecFor<Given, Returned>(
  option: string,
  encoding: unknown,
  named: Readonly<Record<string, Codec<never, unknown>>> = codecs,
): Codec<Given, Returned> {
  if (typeof encoding === 'object' && encoding !== null) return codecOfCustom(option, encoding);
  if (typeof encoding !== 'string') {
    throw new TypeError(
      `${option}: a name or { name, encode, decode } is needed, not ${nameOfType(encoding)}`,
    );
  }
  if (Object.hasOwn(named, encoding)) return named[encoding] as unknown as Codec<Given, Returned>;
  throw new KvError(
    'invalid-argument',
    `${option}: one of ${Object.keys(named).join(', ')}, or { name, encode, decode }, is needed, not '${encoding}'`,
  );
}
