import { setTimeout as delay } from 'node:timers/promises';

import { KvClient } from '@kv/client';

import type { ImportIo } from './ports.js';

/** Works like `binary`, but returns Buffers from Node's pool. Memory of its own for each key and value would be a third of an export's time. */
const pooled = {
  name: 'binary',
  encode: (bytes: unknown) => bytes,
  decode: (bytes: Uint8Array) => bytes,
} as unknown as 'binary';

export function systemImportIo(signal: AbortSignal): ImportIo<KvClient<'binary', 'binary'>> {
  return {
    env: process.env,
    stdout: process.stdout,
    stderr: process.stderr,
    signal,
    nowMs: () => Date.now(),
    sleep: (delayMs, until) => delay(delayMs, undefined, { signal: until }),
    connect: (endpoints, options) =>
      new KvClient(endpoints, { ...options, keyEncoding: pooled, valueEncoding: pooled }),
  };
}
