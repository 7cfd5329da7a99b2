import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import { eventually } from './eventually.js';
import { type Started, startCommand } from './run-command.js';
import type { Stage } from './stage.js';

export const redisMain = join(
  dirname(createRequire(import.meta.url).resolve('@kv/redis/package.json')),
  'dist/main.js',
);

export async function portOf(stage: Stage, started: Started, pattern: RegExp): Promise<number> {
  stage.atEnd(() => started.child.kill('SIGKILL'));
  const found = () => pattern.exec(Object.values(started.output()).join(''))?.[1];
  await eventually('the gateway listens', () => found() !== undefined || started.child.exitCode !== null);
  if (found() === undefined) throw new Error(`it has ended: ${started.output().stderr}`);
  return Number(found());
}

export async function startGatewayProcess(stage: Stage, endpoints: readonly string[], flags: string[]) {
  const started = startCommand(process.execPath, [
    redisMain,
    '--endpoints',
    endpoints.join(),
    '--port',
    '0',
    ...flags,
  ]);
  return { ...started, port: await portOf(stage, started, /ready: port (\d+)/) };
}
