/** An archive may hold its files uncompressed. Read as text, most of its lines would be stored, and the first of each file would be lost. */
import { brotliDecompressSync, constants } from 'node:zlib';

import { UnreadableInputError } from '../errors.js';
import { type Chunks, peek } from './peek.js';

/** The first bytes of each format, as a pattern over their hexadecimal digits. */
const signatures = {
  // The first header has "ustar" at byte 257. The oldest form has only the file's octal mode at byte 100.
  'a tar archive': /^.{514}7573746172(00|202000)|^.{198}00(3[0-7]|20){7}00/,
  'a zip archive': /^504b(0304|0506|0708)/,
  'a 7z archive': /^377abcaf271c/,
  'a rar archive': /^526172211a07/,
  'a cpio archive': /^(30373037303[127]|c771)/,
  'an ar archive': /^213c617263683e0a/,
  'compressed with zstd': /^(28b52ffd|5.2a4d18)/,
  'compressed with xz': /^fd377a585a00/,
  'compressed with lzma': /^5d0000/,
  'compressed with bzip2': /^425a683[1-9]/,
  'compressed with lz4': /^(04224d18|02214c18)/,
  'compressed with lzip': /^4c5a495001/,
  'compressed with lzop': /^894c5a4f/,
  'compressed with snappy': /^ff060000734e61507059/,
  'compressed with zlib': /^78(01|9c|da)/,
  'compressed with compress (.Z)': /^1f9d/,
  'compressed with gzip twice': /^1f8b/,
};

/** The first line of each file of Redis and Valkey. An append-only file may also begin with a snapshot. */
const redisSignatures = {
  'a snapshot (RDB)': /^(REDIS\d{4}|VALKEY\d{3})/,
  'an append-only file (AOF)': /^(\*|#TS:)\d+\r\n/,
  'the manifest of an append-only file (AOF)': /^file .+ seq \d+ type [bhi]\b/,
};

export const redisAdvice =
  'copy a running Redis with `kv-redis import redis://HOST:PORT` (see "Moving in from Redis" in the README of @kv/redis)';

const headBytes = 1024;

/**
 * Passes the text on unchanged.
 *
 * @param text the input, after its gzip was unpacked
 * @throws UnreadableInputError if it is an archive or a file of Redis, or is still compressed
 */
export async function refuseArchives(text: Chunks): Promise<Chunks> {
  // The writer of a pipe may wait until its first record is stored.
  const isEnough = (head: Buffer): boolean => head.length >= headBytes || head.includes('\n');
  const { head, chunks } = await peek(text, isEnough);
  const start = head.toString('latin1', 0, headBytes);
  for (const [kind, signature] of Object.entries(redisSignatures)) {
    if (!signature.test(start)) continue;
    throw new UnreadableInputError(
      `the input is ${kind} of Redis, which only Redis can load; ${redisAdvice}`,
    );
  }
  const format = formatOf(head.subarray(0, headBytes));
  if (format === undefined) return chunks;
  throw new UnreadableInputError(
    `the input is ${format}: unpack it first, because kv import reads only NDJSON, plain or compressed with gzip`,
  );
}

function formatOf(head: Buffer): string | undefined {
  const hex = head.toString('hex');
  const known = Object.entries(signatures).find(([, signature]) => signature.test(hex));
  return known?.[0] ?? (isBrotli(head) ? 'compressed with brotli' : undefined);
}

/** Brotli has no signature, so the test is whether the bytes unpack to the beginning of a record. */
function isBrotli(head: Buffer): boolean {
  try {
    const options = { finishFlush: constants.BROTLI_OPERATION_FLUSH, maxOutputLength: 16 * 1024 * 1024 };
    return /^[\s[]*\{\s*"/.test(brotliDecompressSync(head, options).toString('latin1', 0, headBytes));
  } catch {
    return false;
  }
}
