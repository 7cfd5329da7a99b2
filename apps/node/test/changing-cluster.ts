/** A cluster in memory that grows from one member, and holds a hundred keys. */
import { hasCode } from '@kv/errors';
import { ChangeRequest } from '@kv/proto';

import type { NodeComposition, NodeOptions } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';

const quick = { peers: undefined, probeIntervalMs: 150, probeIntervalAtStartMs: 20, rebuildPauseMs: 50 };
export const keys = Array.from({ length: 100 }, (_, index) => Buffer.from(`key${index}`));
export let cluster: InMemoryCluster;

export const start = (id: string, options: Partial<NodeOptions> = {}, composition?: NodeComposition) =>
  cluster.start(id, { ...quick, ...options }, composition);
export const change = (id: string, request: Partial<ChangeRequest>) =>
  cluster.node(id).change(ChangeRequest.create(request));
/** Asks again while the change cannot be made yet. */
export const changeOnceReady = (id: string, request: Partial<ChangeRequest>) =>
  until(() =>
    change(id, request).then(
      () => true,
      (error: unknown) => (hasCode(error, 'unavailable') ? false : Promise.reject(error as Error)),
    ),
  );
export const put = (id: string, key: Buffer) =>
  cluster.node(id).coordinator.put({ key, value: key, ttlMs: 0, consistency: 'quorum', wantPrevious: false });
export const get = (id: string, key: Buffer) =>
  cluster.node(id).coordinator.get({ key, consistency: 'quorum' });
export const foundAt = async (id: string) =>
  (await Promise.all(keys.map((key) => get(id, key)))).filter(({ found }) => found).length;

/** Waits until `ids` are the members, and together hold `copies` copies of each key. */
export function settled(ids: string[], copies: number) {
  return until(async () => {
    const statuses = await Promise.all(ids.map((id) => cluster.status(id)));
    const isStable = (id: string) => {
      const members = cluster.node(id).members();
      return (
        members.length === ids.length &&
        members.every(
          ({ role = 'standby', partitionsLeft }) => role === 'standby' && partitionsLeft === undefined,
        )
      );
    };
    const areAllOwners =
      ids.length < 3 ||
      cluster
        .node(ids[0]!)
        .members()
        .every(({ role }) => role === undefined);
    const areWhole = ids.every((id) => cluster.node(id).suspectPartitions().size === 0);
    return (
      ids.every(isStable) &&
      areAllOwners &&
      areWhole &&
      statuses.every(({ serving }) => serving) &&
      statuses.reduce((sum, each) => sum + each.keys, 0) === copies * keys.length
    );
  });
}

export function emptyCluster() {
  cluster = createInMemoryCluster(5);
  return cluster;
}

export async function grown(...others: string[]) {
  emptyCluster();
  await (await start('a')).serving();
  await Promise.all(keys.map((key) => put('a', key)));
  await Promise.all(others.map((id) => start(id, { join: 'a:1' })));
  await settled(['a', ...others], Math.min(3, others.length + 1));
}
