import type { Words } from '../commands/arguments.js';

// A web page can make a browser send bytes of its choice to any port, behind a request line or inside a TLS handshake. If the gateway
// answered these with errors and read on, it would run the lines that follow as commands.

export function isTlsHandshake(firstChunk: Buffer): boolean {
  return firstChunk[0] === 0x16;
}

/**
 * Detects an HTTP request line, such as `POST /path HTTP/1.1`. It checks only the last word, because the method may be any word, and a path
 * with quotes may be split into any number of words.
 */
export function isRequestLine(firstCommand: Words): boolean {
  return /^HTTP\/\d\.\d$/.test(firstCommand.at(-1)!.toString('latin1', 0, 9));
}
