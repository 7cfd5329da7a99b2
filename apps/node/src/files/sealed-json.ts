import { createHash } from 'node:crypto';
import { TextDecoder, TextEncoder } from 'node:util';

type Fields = Readonly<Record<string, unknown>>;

/** Encodes the fields as readable JSON, with a digest that reveals an edit or damage. */
export function sealJson(fields: Fields, { indent = 2 } = {}): Uint8Array {
  return new TextEncoder().encode(
    `${JSON.stringify({ ...fields, digest: digestOf(fields) }, null, indent)}\n`,
  );
}

/** @returns the fields, or undefined if the bytes are not JSON or do not match their digest */
export function openSealedJson(bytes: Uint8Array): Fields | undefined {
  let content: unknown;
  try {
    content = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return undefined;
  }
  if (typeof content !== 'object' || content === null) return undefined;
  const { digest, ...fields } = content as Record<string, unknown>;
  return digest === digestOf(fields) ? fields : undefined;
}

function digestOf(fields: Fields): string {
  return createHash('sha256').update(JSON.stringify(fields)).digest('hex').slice(0, 16);
}
