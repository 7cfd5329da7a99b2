import { keyBytesMax, valueBytesMax } from '@kv/client';

import { CommandError } from '../resp/errors.js';

/** The words of a command, its name first. The table of commands has checked their number. */
export type Words = readonly Buffer[];

export const notAnInteger = 'ERR value is not an integer or out of range';

export function keyOf(word: Buffer | undefined): Buffer {
  const { length } = word!;
  if (length >= 1 && length <= keyBytesMax) return word!;
  throw new CommandError(`ERR a key must have 1 to ${keyBytesMax} bytes, and this one has ${length}`);
}

export function valueOf(word: Buffer | undefined): Buffer {
  const { length } = word!;
  if (length <= valueBytesMax) return word!;
  throw new CommandError(`ERR a value may have ${valueBytesMax} bytes, and this one has ${length}`);
}

/** Returns the name of a command or an option in lower case. It reads only 32 bytes, since no known name is longer. */
export function keywordOf(word: Buffer | undefined): string {
  return word!.toString('latin1', 0, 32).toLowerCase();
}

export function integerOf(word: Buffer | undefined): bigint {
  const integer = parseInteger(word!);
  if (integer === undefined) throw new CommandError(notAnInteger);
  return integer;
}

/** Parses a signed 64-bit integer as strictly as Redis does: without a plus sign, leading zeros or spaces. */
export function parseInteger(bytes: Uint8Array): bigint | undefined {
  if (bytes.length > 20) return undefined;
  const text = String.fromCharCode(...bytes);
  if (!/^(?:0|-?[1-9]\d*)$/.test(text)) return undefined;
  const integer = BigInt(text);
  return isInt64(integer) ? integer : undefined;
}

export function isInt64(integer: bigint): boolean {
  return BigInt.asIntN(64, integer) === integer;
}

export function syntaxError(): CommandError {
  return new CommandError('ERR syntax error');
}

export function wrongArity(name: string): CommandError {
  return new CommandError(`ERR wrong number of arguments for '${name}' command`);
}
