import { isUtf8 } from 'node:buffer';

import { UsageError } from './errors.js';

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

/** Returns a Buffer over the same memory. */
function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function base64Of(bytes: Uint8Array): string {
  return bufferOf(bytes).toString('base64');
}

/** Decodes UTF-8, or returns undefined if the bytes are not valid. */
export function textOf(bytes: Uint8Array): string | undefined {
  const text = bufferOf(bytes).toString();
  // Invalid bytes decode to the replacement character, so other texts need no check.
  return !text.includes('\ufffd') || isUtf8(bytes) ? text : undefined;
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

const controls = /[\u0000-\u001f\u007f-\u009f\\]/g;

/**
 * Formats bytes as one line for a terminal. Control characters are escaped, so that stored data cannot set colours, move the
 * cursor or add lines. Bytes that are not UTF-8 are shown as base64.
 */
export function printable(bytes: Uint8Array): string {
  const text = textOf(bytes);
  if (text === undefined) return `base64:${base64Of(bytes)}`;
  return text.replaceAll(controls, (control) => escapes[control] ?? hexEscape(control));
}

const escapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\\': '\\\\' };

function hexEscape(control: string): string {
  return `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`;
}
