import { isBytes } from '@kv/arguments';
import { isKvError } from '@kv/errors';

import { printable } from './bytes.js';
import { errorObjectOf, sentenceOf } from './errors.js';
import { bytesField } from './record-line.js';

/** Formats the error that ends a command. */
export function errorLineOf(error: unknown, { isJson }: { readonly isJson: boolean }): string {
  const key = failedKeyOf(error);
  if (!isJson) return `kv: ${sentenceOf(error)}${key === undefined ? '' : `; the key is ${printable(key)}`}`;
  return JSON.stringify({ error: { ...errorObjectOf(error).error, ...(key && bytesField('key', key)) } });
}

/**
 * Returns the key that has failed in a call on many keys. Other commands have their one key on the command
 * line.
 */
function failedKeyOf(error: unknown): Uint8Array | undefined {
  if (!isKvError(error) || (error.operation !== 'commit' && error.operation !== 'clear')) return undefined;
  return isBytes(error.key) && error.key.length > 0 ? error.key : undefined;
}
