import { Buffer, isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { isUint8Array } from 'node:util/types';

import { KvError } from '@kv/errors';

/** Names what is being encoded, for error messages. */
export type Subject = 'key' | 'value' | 'prefix' | 'gt' | 'gte' | 'lt' | 'lte' | 'after';

/** Also recognizes a Uint8Array of another realm (`vm`, jsdom, jest), for which `instanceof` fails. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || isUint8Array(value);
}

/** @throws TypeError unless the argument is a string or a Uint8Array */
export function plainBytes(given: Uint8Array | string, subject: Subject): Uint8Array | string {
  if (typeof given === 'string' || isBytes(given)) return given;
  throw notPlain(given, subject);
}

function notPlain(given: unknown, subject: Subject): TypeError {
  const isJson = subject === 'value' && ['object', 'number', 'boolean'].includes(typeof given);
  const advice = isJson ? "; to store JSON, use typed() or the option valueEncoding: 'json'" : '';
  return new TypeError(`${subject}: a string or a Uint8Array is needed, not ${nameOfType(given)}${advice}`);
}

/** @throws TypeError like `plainBytes`, or KvError `invalid-argument` for bytes that are not valid UTF-8 */
export function plainText(given: Uint8Array | string, subject: Subject): Uint8Array | string {
  const plain = plainBytes(given, subject);
  if (typeof plain !== 'string' && !isUtf8(plain)) throw notUtf8(subject);
  return plain;
}

/** @throws KvError `invalid-argument` for a text that UTF-8 cannot carry */
export function bytesOf(plain: Uint8Array | string, subject: Subject): Uint8Array {
  if (typeof plain !== 'string') return plain;
  const ascii = plain.length <= shortTextMax ? asciiBytesOf(plain) : undefined;
  if (ascii !== undefined) return ascii;
  // Encoding would replace a lone surrogate with another character, and the key would never be found again.
  if (!plain.isWellFormed()) {
    throw new KvError(
      'invalid-argument',
      `the ${subject} holds half of a surrogate pair, which no UTF-8 can carry`,
    );
  }
  // Unlike TextEncoder, Buffer uses Node's pool, so short texts need no allocation of their own.
  return Buffer.from(plain, 'utf8');
}

/** For a text of up to this length, as most keys are, a loop is faster than the calls into Node's encoder. */
const shortTextMax = 48;

/** Returns undefined if the text is not ASCII. */
function asciiBytesOf(text: string): Uint8Array | undefined {
  const bytes = Buffer.allocUnsafe(text.length);
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code > 0x7f) return undefined;
    bytes[index] = code;
  }
  return bytes;
}

/** A byte order mark is part of the text. */
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function decodeText(bytes: Uint8Array, start: number, end: number, subject: Subject): string {
  try {
    return decoder.decode(end - start === bytes.length ? bytes : bytes.subarray(start, end));
  } catch (cause) {
    throw notUtf8(subject, cause);
  }
}

export function nameOfType(value: unknown): string {
  return value === null ? 'null' : typeof value;
}

function notUtf8(subject: Subject, cause?: unknown): KvError {
  return new KvError(
    'invalid-argument',
    `the ${subject} is not valid UTF-8; use the encoding 'binary' for it`,
    { cause },
  );
}
