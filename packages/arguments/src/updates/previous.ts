import { isKvError } from '@kv/errors';

/**
 * Stands for a previous value that is not known: a retry met its own first attempt, the caller passed `previous: false`, or the
 * value does not fit the encoding or the schema. In contrast, `undefined` means that there was no previous value.
 */
export const unknown: unique symbol = Symbol('kv.unknown');

/** What a write replaced. */
export type Previous<T> = T | undefined | typeof unknown;

export function decodeReplaced<T>(
  value: Uint8Array,
  codec: { decode(bytes: Uint8Array, subject: 'value'): T },
): Previous<T> {
  try {
    return codec.decode(value, 'value');
  } catch (error) {
    // The write succeeded, so an undecodable previous value must not make it look failed.
    if (isKvError(error)) return unknown;
    throw error;
  }
}
