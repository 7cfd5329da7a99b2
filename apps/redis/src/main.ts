#!/usr/bin/env node
import { isKvError } from '@kv/client';
import { CommanderError } from 'commander';

import { optionsOf } from './command-line.js';
import { startGateway } from './gateway.js';

try {
  const gateway = await startGateway(optionsOf(process.argv.slice(2), process.env));
  // Each handler runs only once, so that repeating the signal ends the process immediately.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void gateway.stop());
  process.stdout.write(`kv-redis ready: port ${gateway.port} of ${gateway.host}\n`);
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else if (isKvError(error)) {
    process.stderr.write(`${error.message}\n`);
    process.exitCode = error.code === 'invalid-argument' ? 2 : 1;
  } else throw error;
}
