import { describe, expect, it } from '@jest/globals';

import { exitCodes } from './exit-codes.js';
import { runCommand } from './run-command.js';

/** Runs `kv-node` with a stand-in for its process, and expects one sentence with these words instead of a stack trace. */
function expectRefusal(argv: readonly string[], words: readonly string[], env = {}): void {
  let output = '';
  const stream = { write: (text: string) => (output += text) };
  const process = { argv: ['node', 'kv-node', ...argv], env, stdout: stream, stderr: stream, exitCode: 0 };
  runCommand(process as unknown as NodeJS.Process);
  expect(process.exitCode).toBe(exitCodes.usage);
  expect(output).toMatch(/^kv-node: [^\n]+\n$/);
  for (const word of words) expect(output).toContain(word);
}

describe('bad input at the start of a node', () => {
  it('an unknown flag', () => {
    expectRefusal(['--durabilty', 'os'], ['--durabilty']);
  });

  it.each([
    ['no @', 'node1:127.0.0.1:50051'],
    ['no host', 'node1@:50051'],
    ['a port that is none', 'node1@127.0.0.1:grpc'],
    ['an id twice', 'node1@127.0.0.1:50051,node1@127.0.0.1:50052'],
  ])('unparsable peers: %s', (_, peers) => {
    expectRefusal(['--peers', peers], ['--peers']);
  });

  it.each([
    ['--port', '65536'],
    ['--replication-factor', '0'],
    ['--partitions', '1000'],
    ['--durability', 'sometimes'],
    ['--snapshot-interval', '-1'],
    ['--memory-limit', 'much'],
    ['--request-timeout-ms', '0'],
    ['--log-level', 'loud'],
    ['--join', '127.0.0.1:grpc'],
    ['--id', 'a/b'],
  ])('%s %s', (flag, value) => {
    expectRefusal([flag, value], [flag, value]);
  });

  it('a bad value from the environment is named by its variable', () => {
    expectRefusal([], ['KV_PARTITIONS', '1000'], { KV_PARTITIONS: '1000' });
  });
});
