import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import { eventually } from './eventually.js';
import { type Started, startCommand, type StartOptions } from './run-command.js';
import type { Stage } from './stage.js';

export const redisMain = join(
  dirname(createRequire(import.meta.url).resolve('@kv/redis/package.json')),
  'dist/main.js',
);

/** These options of Node give the commands of a gateway a minute. */
export const longDeadline = ['--import', new URL('long-deadline.mjs', import.meta.url).href];

export async function portOf(stage: Stage, started: Started, pattern: RegExp): Promise<number> {
  stage.atEnd(() => started.child.kill('SIGKILL'));
  const found = () => pattern.exec(Object.values(started.output()).join(''))?.[1];
  await eventually('the gateway listens', () => found() !== undefined || started.child.exitCode !== null);
  if (found() === undefined) throw new Error(`it has ended: ${started.output().stderr}`);
  return Number(found());
}

interface GatewayProcessOptions extends Pick<StartOptions, 'killAfterMs'> {
  readonly main?: string;
  readonly execArguments?: readonly string[];
}

/** Starts today's gateway with a long deadline, unless the options name another release's `main` or other options of Node. */
export async function startGatewayProcess(
  stage: Stage,
  endpoints: readonly string[],
  flags: string[],
  { main = redisMain, execArguments = longDeadline, killAfterMs }: GatewayProcessOptions = {},
) {
  const started = startCommand(
    process.execPath,
    [...execArguments, main, '--endpoints', endpoints.join(), '--port', '0', ...flags],
    { killAfterMs },
  );
  return { ...started, port: await portOf(stage, started, /ready: port (\d+)/) };
}
