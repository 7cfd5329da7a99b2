import { UsageError } from './errors.js';

export { base64Of, printable, textOf } from '@kv/cli-core';

const encoder = new TextEncoder();

/** The pattern has no repeated group, because a long text would then overflow the stack of the regular expression. */
const base64Form = /^[A-Za-z0-9+/]*(={0,2})$/;

/**
 * Decodes base64, or returns undefined if the text is not valid. `Buffer.from` alone would skip unknown characters, and lose
 * data.
 */
export function bytesOfBase64(text: string): Uint8Array | undefined {
  const padding = base64Form.exec(text)?.[1];
  if (padding === undefined) return undefined;
  const hasLength = padding === '' ? text.length % 4 !== 1 : text.length % 4 === 0;
  return hasLength ? Buffer.from(text, 'base64') : undefined;
}

/**
 * Node.js replaces the bytes of an argument that are not UTF-8 by U+FFFD, so two different keys or file names
 * would become one. The message does not quote the argument, which may be a secret.
 *
 * @throws UsageError if an argument has that character
 */
export function refuseReplacedBytes(argv: readonly string[]): void {
  const index = argv.findIndex((argument) => argument.includes('\ufffd'));
  if (index === -1) return;
  throw new UsageError(
    `argument ${index + 1} is not UTF-8, or has the character U+FFFD; give such a key or value with --base64`,
  );
}

/** Converts an argument of the command line to bytes, from UTF-8 or from base64. */
export function bytesOfArgument(
  argument: string,
  { name, base64 }: { readonly name: string; readonly base64: boolean },
): Uint8Array {
  if (!base64) return encoder.encode(argument);
  const bytes = bytesOfBase64(argument);
  if (bytes === undefined) throw new UsageError(`${name}: ${JSON.stringify(argument)} is not base64`);
  return bytes;
}
