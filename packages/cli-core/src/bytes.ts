import { isUtf8 } from 'node:buffer';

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
