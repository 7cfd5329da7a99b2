/** Runs the gateway and `redis-benchmark` as processes of their own. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export { startGateway } from '../dist/peers/gateway.js';

/** The options of the pipelined load, which has 50 connections with 16 commands each. */
export const pipelined = ['-r', 10_000, '-P', 16];

/** Runs `redis-benchmark`, and returns the requests a second by the name of each test. */
export async function redisBenchmark(port, options) {
  const words = ['-h', '127.0.0.1', '-p', port, '--csv', ...options].map(String);
  const { stdout } = await promisify(execFile)('redis-benchmark', words);
  return Object.fromEntries(
    [...stdout.matchAll(/^"(\w+)[^"]*","([\d.]+)"/gm)].map(([, test, rate]) => [test, Number(rate)]),
  );
}
