import { CommandError } from '../resp/errors.js';

/** The words of a command, its name first. The table of commands has checked their number. */
export type Words = readonly Buffer[];

export const notAnInteger = 'ERR value is not an integer or out of range';

/** Returns the name of a command or an option in lower case. It reads only 32 bytes, since no known name is longer. */
export function keywordOf(word: Buffer | undefined): string {
  return word!.toString('latin1', 0, 32).toLowerCase();
}

export function integerOf(word: Buffer | undefined): bigint {
  const integer = parseInteger(word!);
  if (integer === undefined) throw new CommandError(notAnInteger);
  return integer;
}

/** Parses an index or a count. A large one loses its last digits, which changes no result. */
export function numberOf(word: Buffer | undefined): number {
  return Number(integerOf(word));
}

/** Parses a count of at least `least`. Redis has one error for all other words, whether they are numbers or not. */
export function countOf(word: Buffer | undefined, least: number, error: string): number {
  const count = parseInteger(word!);
  if (count === undefined || count < least) throw new CommandError(`ERR ${error}`);
  return Number(count);
}

export const notPositive = 'value is out of range, must be positive';

/** Converts two inclusive indexes, of which negative ones count from the end, to the bounds of a slice. */
export function sliceOf(start: number, stop: number, length: number): [start: number, end: number] {
  const from = Math.min(length, Math.max(0, start < 0 ? length + start : start));
  return [from, Math.max(from, Math.min(length, (stop < 0 ? length + stop : stop) + 1))];
}

/** Returns the index of a keyword among the choices. */
export function choiceOf(word: Buffer | undefined, choices: readonly string[]): number {
  const index = choices.indexOf(keywordOf(word));
  if (index < 0) throw syntaxError();
  return index;
}

/** Parses a signed 64-bit integer as strictly as Redis does: without a plus sign, leading zeros or spaces. */
export function parseInteger(bytes: Uint8Array): bigint | undefined {
  if (bytes.length > 20) return undefined;
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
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
