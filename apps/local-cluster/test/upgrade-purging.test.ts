import { describe, expect, it, jest } from '@jest/globals';
import * as today from '@kv/node';
import { createRecordingLogger } from '@kv/testing';

import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { isInHistory, loadReleased, releases, type Version } from './released.js';
import { createStage } from './stage.js';

// The first run builds the releases.
jest.setTimeout(600_000);

const stage = createStage();
const quick = { purgeIntervalMs: 200, purgeDelayMs: 1_500, probeIntervalMs: 100, partitions: 16 };
const keys = Array.from({ length: 64 }, (_, index) => `key${index}`);

/**
 * Starts six nodes in three zones, of which only the first runs today's code. It stores the keys, stops the
 * last zone, and deletes them. All nodes take their memory to be short.
 */
async function loseZoneBeside(version: Version) {
  const released = await loadReleased(releases[version]);
  const port = await findFreePorts(6);
  const peers = ['a', 'b', 'c', 'd', 'e', 'f'].map((id, index) => ({
    id,
    address: `127.0.0.1:${port + index}`,
  }));
  const directories = await Promise.all(peers.map(() => stage.directory()));
  const engines: today.OpenedEvent['engine'][] = [];
  const nodes: today.Node[] = [];
  const rounds = { count: 0 };
  const start = async (index: number): Promise<void> => {
    const release = index === 0 ? today : released.node;
    const place = { id: peers[index]!.id, port: port + index, dataDirectory: directories[index]! };
    const observer = {
      opened: ({ engine }: today.OpenedEvent) => void (engines[index] = engine),
      entering: () => void (rounds.count += index === 0 ? 1 : 0),
    };
    const node = await release.createNode(
      { ...quick, ...place, peers, zone: 'xxyyzz'[index] },
      release.systemPorts({ logger: createRecordingLogger() }),
      { remainderBytesMax: 0, usedBytesMax: 0, observer },
    );
    stage.atEnd(() => node.stop({ drainMs: 0 }));
    nodes[index] = node;
    await node.serving();
  };
  const stop = (...indexes: number[]) => Promise.all(indexes.map((index) => nodes[index]!.stop()));
  await Promise.all(peers.map((_, index) => start(index)));
  const client = stage.client([peers[0]!.address]);
  await eventually('the owners are spread over the zones', async () => {
    const { members, isChanging } = await client.describe();
    return !isChanging && members.every(({ zone }) => zone);
  });
  for (const key of [...keys, 'kept']) await client.put(key, 'old', { consistency: 'all' });
  await stop(4, 5);
  for (const key of keys) await client.delete(key);
  const tombstones = () => engines.slice(0, 4).reduce((sum, engine) => sum + engine.stats().tombstones, 0);
  return { client, engines, rounds, start, stop, tombstones };
}

(isInHistory(releases['0.8']) ? describe : describe.skip)('a lost zone (needs the git history)', () => {
  it.each(['0.9', '0.14'] as const)('is left out and rebuilt among nodes of %s', async (version) => {
    const { client, engines, start, stop, tombstones } = await loseZoneBeside(version);
    await eventually('all remaining nodes have purged', () => tombstones() === 0);

    await Promise.all([start(4), start(5)]);
    await eventually('the zone is rebuilt', () =>
      engines
        .slice(4)
        .every(({ incarnation, suspectPartitions }) => incarnation > 1 && suspectPartitions.size === 0),
    );
    // Every quorum now includes a node that had missed the deletes.
    await stop(2, 3);
    expect(await client.getMany([...keys, 'kept'])).toEqual([...keys.map(() => undefined), 'old']);
  });

  it('holds purging up beside a release before 0.9', async () => {
    const { rounds, tombstones } = await loseZoneBeside('0.8');
    const enough = rounds.count + 25;
    await eventually('many rounds have run', () => rounds.count > enough);
    expect(tombstones()).toBe(2 * keys.length);
  });
});
