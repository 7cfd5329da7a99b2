#!/usr/bin/env node
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { runInForeground } from './run-in-foreground.js';

/** Returns how to call `kv`: through npx if the current folder has it, or else from beside this command. */
function kvCommand(): string | undefined {
  if (existsSync(join('node_modules', '.bin', 'kv'))) return 'npx kv';
  const beside = join(dirname(process.argv[1] ?? ''), 'kv');
  return existsSync(beside) ? beside : undefined;
}

runInForeground({ command: 'kv-cluster', kvCommand: kvCommand(), dataDirectory: 'kv-data' });
