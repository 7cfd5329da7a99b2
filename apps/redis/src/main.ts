#!/usr/bin/env node
import { isKvError, KvError, withoutSecrets } from '@kv/client';
import { setHeapGrowth } from '@kv/streams/heap-growth';
import { CommanderError } from 'commander';

import { optionsOf } from './command-line.js';
import { startGateway } from './gateway.js';

try {
  const words = process.argv.slice(2);
  await (words[0] === 'import' ? copy(words.slice(1)) : serve(words));
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else if (isKvError(error)) {
    process.stderr.write(`${withoutSecrets(error.message)}\n`);
    process.exitCode = error.code === 'invalid-argument' ? 2 : 1;
  } else throw error;
}

async function serve(words: readonly string[]): Promise<void> {
  setHeapGrowth(process);
  const gateway = await startGateway(optionsOf(words, process.env));
  onInterrupt(() => void gateway.stop());
  process.stdout.write(`kv-redis ready: port ${gateway.port} of ${gateway.host}\n`);
  if (gateway.httpPort !== undefined) process.stdout.write(`kv-redis metrics: port ${gateway.httpPort}\n`);
}

async function copy(words: readonly string[]): Promise<void> {
  // A gateway loads neither these modules nor the Redis client.
  const { systemImportIo } = await import('@kv/cli-core');
  const { runImport } = await import('./import/run-import.js');
  const interrupted = new AbortController();
  onInterrupt(() => interrupted.abort(new KvError('closed', 'the import was interrupted')));
  process.exitCode = await runImport(words, systemImportIo(interrupted.signal));
}

/** Each handler runs only once, so that repeating the signal ends the process immediately. */
function onInterrupt(handler: () => void): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, handler);
}
