/** Runs the gateway and `redis-benchmark` as processes of their own. */
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';

import { findFreePorts } from '@kv/local-cluster';

import { listens, startProgram } from '../dist/peers/program.js';

/** The options of the pipelined load, which has 50 connections with 16 commands each. */
export const pipelined = ['-r', 10_000, '-P', 16];

export async function startGateway(checkout, endpoints) {
  const port = await findFreePorts(1);
  const main = resolve(checkout, 'apps/redis/dist/main.js');
  const stop = await startProgram(process.execPath, {
    count: 1,
    argumentsOf: () => [main, '--endpoints', endpoints.join(), '--port', String(port)],
    isReady: () => listens(port),
  });
  return { port, stop };
}

/** Runs `redis-benchmark`, and returns the requests a second by the name of each test. */
export async function redisBenchmark(port, options) {
  const words = ['-h', '127.0.0.1', '-p', port, '--csv', ...options].map(String);
  const { stdout } = await promisify(execFile)('redis-benchmark', words);
  return Object.fromEntries(
    [...stdout.matchAll(/^"(\w+)[^"]*","([\d.]+)"/gm)].map(([, test, rate]) => [test, Number(rate)]),
  );
}
