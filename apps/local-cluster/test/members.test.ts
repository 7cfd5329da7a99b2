import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { keepWritingDuring } from './keep-writing.js';
import { runKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { startAgain } from './start-again.js';

jest.setTimeout(600_000);

const stage = createStage();
const kv = ({ address }: LocalNode, ...words: string[]) =>
  runKv(['--endpoints', address, '--timeout-ms', String(ampleMs), ...words]);
const listOf = (...nodes: LocalNode[]) => nodes.map(({ id, port }) => `${id}@localhost:${port}`).join();

function hasMembers(client: KvClient, ...nodes: LocalNode[]) {
  const ids = nodes
    .map(({ id }) => id)
    .sort()
    .join();
  return eventually(
    `the members are ${ids}`,
    async () => {
      const { members } = await client.describe();
      return (
        members
          .map(({ id, role = '' }) => id + role)
          .sort()
          .join() === ids
      );
    },
    120_000,
  );
}

/**
 * Starts one server with some keys. `grow` then starts the third node, which lists both others, before the
 * second, which lists the first.
 */
async function threeAsTyped() {
  const first = await stage.node('node1');
  await startAgain([first]);
  const client = stage.client([first.address], { routing: true });
  const acknowledged = new Map(range(3_000).map((index) => [`early/${index}`, String(index)]));
  await client.putMany(acknowledged);
  const second = await stage.node('node2', '--peers', listOf(first));
  const third = await stage.node('node3', '--peers', listOf(first, second));
  const grow = async () => {
    await startAgain([third]);
    await startAgain([second]);
    await hasMembers(client, first, second, third);
  };
  return { first, second, third, client, acknowledged, grow };
}

it('a cluster goes from 1 to 3, 7 and 6 nodes under load, one killed and one replaced: nothing fails, nothing is lost', async () => {
  const { first, second, third, client, acknowledged, grow } = await threeAsTyped();
  const change = async () => {
    await grow();
    const later: LocalNode[] = [];
    for (const number of [4, 5, 6, 7])
      later.push(await stage.node(`node${number}`, '--join', (number % 2 === 0 ? second : third).address));
    await startAgain(later);
    await second.kill();
    await startAgain([second]);
    await hasMembers(client, first, second, third, ...later);

    expect((await kv(second, 'plan', 'remove', 'node1')).stdout).toMatch(
      /^node1 +43\d +0 [^]*1 node may fail/m,
    );
    const { exit } = first;
    expect(await kv(second, 'node', 'remove', 'node1')).toMatchObject({ exitCode: 0 });
    expect(await exit).toMatchObject({ exitCode: 0 });

    await third.kill();
    const last = await stage.node('node8', '--join', second.address);
    expect(await kv(second, 'node', 'replace', 'node3', `node8@${last.address}`)).toMatchObject({
      exitCode: 0,
    });
    expect((await kv(second, 'status')).stdout).toContain('node8 waiting, down');
    last.start();
    await hasMembers(client, second, ...later, last);
    return [second, ...later, last];
  };
  const nodes = await keepWritingDuring(change, { client, writers: 8, acknowledged });
  expect(await inFlight(50, [...acknowledged.keys()], (key) => client.get(key))).toEqual([
    ...acknowledged.values(),
  ]);
  let held: number[] = [];
  await eventually('each key has three copies', async () => {
    held = await Promise.all(nodes.map(async ({ address }) => (await client.status(address)).keys));
    return held.reduce((sum, keys) => sum + keys) === 3 * acknowledged.size;
  });
  expect(Math.max(...held) / ((3 * acknowledged.size) / 6)).toBeLessThanOrEqual(1.05);
  const { partitions } = await client.describe();
  expect(new Set(partitions.map((owners) => owners.toSorted().join())).size).toBe(2);
  await Promise.all(nodes.map((node) => node.kill()));
});

it('a first server without its disk rejoins; what it took while out of reach is saved; a lost majority is given up', async () => {
  const { first, second, third, client, grow } = await threeAsTyped();
  const wipe = async () => {
    await first.kill();
    for (const name of ['node.json', 'view.json', 'members.json', 'store'])
      await rm(join(first.dataDirectory, name), { recursive: true, force: true });
  };
  await grow();
  // Wait until the second node knows that the change has ended. Until then, wiping the first node would lose the whole majority.
  await hasMembers(stage.client([second.address]), first, second, third);
  await Promise.all([second.stop(), third.stop(), wipe()]);
  await startAgain([first]);
  expect(await kv(first, 'put', 'meanwhile', 'taken')).toMatchObject({ exitCode: 0 });
  await Promise.all([first.exit, startAgain([second, third])]);
  const saved = await stage.directory();
  await cp(first.dataDirectory, saved, { recursive: true });
  await wipe();
  await startAgain([first]);
  expect((await kv(first, 'recover', '--from', saved, '--yes')).stdout).toBe('saved 1, skipped 0\n');
  await eventually('the first is rebuilt', async () => {
    const { keys, damagedPartitions } = await client.status(first.address);
    return keys === 3_001 && damagedPartitions.length === 0;
  });

  await Promise.all([second.kill(), third.kill()]);
  expect(await kv(first, 'recover')).toMatchObject({
    exitCode: 2,
    stdout: expect.stringContaining('1024 partitions with a minority'),
  });
  expect(await kv(first, 'recover', '--yes')).toMatchObject({ exitCode: 0 });
  expect(await client.getMany(['early/7', 'meanwhile'])).toEqual(['7', 'taken']);
});
