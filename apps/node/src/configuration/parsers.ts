/** Parsers that turn the text of a setting into its value, wherever the text came from. */
import { parseBoolean, parseSize, parseWholeNumber } from '@kv/arguments';
import { endpointForm, formatEndpoint, parseEndpoint, parseHost } from '@kv/streams';

import { memoryDirectory } from '../options.js';
import { idExpectation, isNodeId, type Peer, parsePeerList } from './peer-list.js';

/** A parsed value, or a problem of the form "expected ..., got ...". */
export type Parsed<T> = { readonly value: T } | { readonly problem: string };

function expected<T>(value: T | undefined, expectation: string, text: string): Parsed<T> {
  return value === undefined
    ? { problem: `expected ${expectation}, got ${JSON.stringify(text)}` }
    : { value };
}

export function whole(min: number, max: number): (text: string) => Parsed<number> {
  return (text) =>
    expected(parseWholeNumber(text, { min, max }), `a whole number from ${min} to ${max}`, text);
}

export function expectMemoryLimit(text: string): Parsed<number> {
  const bytes = parseSize(text) ?? 0;
  return expected(
    bytes >= 2 ** 20 ? bytes : undefined,
    'a size of at least 1 MiB, such as 512MiB, 2G or 2000000000',
    text,
  );
}

export function oneOf<const T extends string>(choices: readonly T[]): (text: string) => Parsed<T> {
  return (text) =>
    expected(
      choices.find((choice) => choice === text),
      `one of ${choices.join(', ')}`,
      text,
    );
}

export function expectId(text: string): Parsed<string> {
  return expected(isNodeId(text) ? text : undefined, idExpectation, text);
}

export function expectHost(text: string): Parsed<string> {
  return expected(parseHost(text), 'a host name or an IP address, without a port', text);
}

export function expectAddress(text: string, portIfNone?: number): Parsed<string> {
  const endpoint = parseEndpoint(text, portIfNone);
  return expected(endpoint === undefined ? undefined : formatEndpoint(endpoint), endpointForm, text);
}

export function expectDirectory(text: string): Parsed<string> {
  const usable = text !== '' && !text.includes('\0') && text !== memoryDirectory;
  return expected(usable ? text : undefined, 'the path of a directory', text);
}

export function expectPeers(text: string): Parsed<readonly Peer[]> {
  const peers = parsePeerList(text);
  return typeof peers === 'string' ? { problem: peers } : { value: peers };
}

export function expectPartitions(text: string): Parsed<number> {
  const number = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  const powerOfTwo = number >= 1 && number <= 65_536 && Number.isInteger(Math.log2(number));
  return expected(powerOfTwo ? number : undefined, 'a power of two from 1 to 65536', text);
}

export function expectWeight(text: string): Parsed<number> {
  const value = /^\d*\.?\d+$/.test(text) ? Number(text) : NaN;
  return value >= 0.001 && value <= 1_000_000
    ? { value }
    : { problem: `expected a number from 0.001 to 1000000, got ${JSON.stringify(text)}` };
}

export function expectZone(text: string): Parsed<string> {
  return expected(
    /^[\w.-]{1,64}$/.test(text) ? text : undefined,
    '1 to 64 letters, digits, dots, dashes or underscores',
    text,
  );
}

export function expectFile(text: string): Parsed<string> {
  // A key that was given in the place of its path must not reach a log.
  if (/[\n\r]|-----BEGIN/.test(text)) return { problem: 'expected the path of a file, got its content' };
  if (text.includes('\0')) return { problem: 'expected the path of a file, got text with a NUL character' };
  return expected(text === '' ? undefined : text, 'the path of a file', text);
}

export function expectBoolean(text: string): Parsed<boolean> {
  return expected(parseBoolean(text), 'true or false', text);
}
