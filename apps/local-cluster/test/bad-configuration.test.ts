/** Refusals that need files, ports or a cluster. Wrong flags and variables are in apps/node/src/process/run-command.test.ts. */
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { findFreePorts } from '../src/ports.js';
import { type Outcome, runNode } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';

const stage = createStage({ isOnDisk: true });
const { Promise } = globalThis;

/** Refused in words, not with a stack trace, and at once. */
function expectRefusal({ exitCode, stdout, stderr }: Outcome, ...words: readonly string[]): void {
  expect(exitCode).toBeGreaterThan(0);
  for (const word of words) expect(stdout + stderr).toContain(word);
  expect(stdout + stderr).not.toMatch(/^ +at .*:\d+:\d+\)?$/m);
}

async function flags(overrides: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const all = {
    id: 'node1',
    port: String(await findFreePorts(1)),
    'data-dir': await stage.directory(),
    ...overrides,
  };
  return Object.entries(all).flatMap(([name, value]) => [`--${name}`, value]);
}

describe('bad input at the start of a node', () => {
  it.each([
    ['--config', 'data-dir: "/dev/null/\\e[2J\\x9b\\u202e"', []],
    ['--config', 'data-dir: "\\x9b2J"', ['--print-config']],
    ['--users', 'users: { "\\x9b2J": {} }', []],
  ])('control characters in the file of %s are written out: %s', async (flag, text, more) => {
    const file = join(await stage.directory(), 'a\x1b[2J');
    await writeFile(file, text);
    const { stdout, stderr } = await runNode(['--port', '0', flag, file, ...more]);
    expect(stdout + stderr).toContain('\\u009b');
    expect(stdout + stderr).not.toMatch(/(?!\n)[\p{Cc}\u202e]/u);
  });

  it.each(['cluster-secret', 'users', 'tls-key'])('a secret in place of the file of --%s', async (name) => {
    const secret = 's3cret'.repeat(8);
    const tls = name === 'tls-key' && { 'tls-cert': '/dev/null' };
    const outcome = await runNode(await flags({ [name]: secret, ...tls }));
    expectRefusal(outcome, `--${name}: the file that it names cannot be read`);
    expect(outcome.stdout + outcome.stderr).not.toContain(secret);
  });

  it('a port in use', async () => {
    const port = await findFreePorts(1);
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen(port, '127.0.0.1', resolve));
    stage.atEnd(() => holder.close());
    expectRefusal(await runNode(await flags({ port: String(port) })), String(port));
  });

  it('a data directory that cannot be made', async () => {
    const file = join(await stage.directory(), 'a file');
    await writeFile(file, '');
    expectRefusal(await runNode(await flags({ 'data-dir': join(file, 'below') })), file);
  });
});

describe('bad input: data made for something else', () => {
  it('the data directory of another node, another list or another factor is refused, both shown, nothing lost', async () => {
    const cluster = await stage.cluster();
    await stage.client(cluster.endpoints).put('kept', 'value');
    await cluster.stop();
    const node = cluster.nodes[0]!;
    const peers = cluster.nodes.map(({ id, address }) => `${id}@${address}`).join(',');
    const same = { port: String(node.port), 'data-dir': node.dataDirectory, peers };

    const asNode2 = { ...same, id: 'node2', port: String(cluster.nodes[1]!.port) };
    expectRefusal(await runNode(await flags(asNode2)), 'node1', 'node2');
    const otherPeers = peers.replace('node3@', 'node4@').replace('node2@', 'node5@');
    expectRefusal(await runNode(await flags({ ...same, peers: otherPeers })), 'node3@', 'node4@');
    const otherFactor = await runNode(await flags({ ...same, 'replication-factor': '2' }));
    expectRefusal(otherFactor, 'factor', '3', '2');

    await startAgain(cluster.nodes);
    expect(await stage.client(cluster.endpoints).get('kept')).toBe('value');
  });

  it('a data directory in use by a running node is refused, and that node goes on', async () => {
    const cluster = await stage.cluster({ nodes: 1 });
    const node = cluster.nodes[0]!;
    const outcome = await runNode(
      await flags({ 'data-dir': node.dataDirectory, peers: `node1@${node.address}` }),
    );
    expectRefusal(outcome, node.dataDirectory);
    const client = stage.client(cluster.endpoints);
    await client.put('still', 'serving');
    expect(await client.get('still')).toBe('serving');
    expect(await readFile(node.logPath, 'utf8')).not.toBe('');
  });
});
