import { afterEach, describe, expect, it } from '@jest/globals';

import type { Node } from '../src/index.js';
import { type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';
import { clock } from './virtual-time.js';

const key = new TextEncoder().encode('k');
const consistency = 'quorum';

let cluster: InMemoryCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

const put = (node: Node, value: string, ttlMs = 0) =>
  node.coordinator.put({
    key,
    value: new TextEncoder().encode(value),
    ttlMs,
    consistency,
    wantPrevious: false,
  });

async function touch(node: Node, ttlMs: number): Promise<boolean> {
  const { after } = await node.coordinator.update({ key, update: { kind: 'touch', ttlMs } });
  return after !== undefined;
}

async function read(node: Node) {
  const found = await node.coordinator.get({ key, consistency });
  return found.found
    ? { value: new TextDecoder().decode(found.value), expiresAtMs: found.expiresAtMs }
    : undefined;
}

describe('touch', () => {
  it('gives a value another time to live, as often as it is asked, through any node', async () => {
    cluster = await startInMemoryCluster(3);
    await put(cluster.node('a'), 'v', 60_000);
    for (const [index, node] of cluster.nodes.entries()) {
      const ttlMs = 1_000_000 * (index + 1);
      const beforeMs = clock.nowMs();
      expect(await touch(node, ttlMs)).toBe(true);
      const entry = (await read(node))!;
      expect(entry.value).toBe('v');
      expect(entry.expiresAtMs - beforeMs).toBeGreaterThan(ttlMs - 1_000);
      expect(entry.expiresAtMs - beforeMs).toBeLessThan(ttlMs + 60_000);
    }
    await touch(cluster.node('a'), 0);
    expect(await read(cluster.node('b'))).toEqual({ value: 'v', expiresAtMs: 0 });
  });

  it('finds nothing where there is nothing, and brings nothing back', async () => {
    cluster = await startInMemoryCluster(3);
    const { coordinator } = cluster.node('a');
    expect(await touch(cluster.node('a'), 1_000)).toBe(false);
    await put(cluster.node('a'), 'v');
    await coordinator.delete({ key, consistency, wantPrevious: false });
    expect(await touch(cluster.node('a'), 1_000)).toBe(false);
    expect(await read(cluster.node('b'))).toBeUndefined();
  });

  it('loses to what is put at the same time, however many touch', async () => {
    cluster = await startInMemoryCluster(3);
    const { nodes } = cluster;
    await put(nodes[0]!, 'before');
    for (let round = 0; round < 30; round += 1) {
      const touches = nodes.flatMap((node) => [touch(node, 60_000), touch(node, 70_000)]);
      await Promise.all([put(nodes[round % 3]!, `of ${round}`), ...touches]);
      for (const node of nodes) expect((await read(node))?.value).toBe(`of ${round}`);
    }
  });
});
