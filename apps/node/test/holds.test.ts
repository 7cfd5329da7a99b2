import { afterEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { packKeys } from '@kv/proto';

import { localPrincipal } from '../src/security/principal.js';
import { toKeysToRead } from '../src/server/read-messages.js';
import { type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const key = Buffer.from('k');

let cluster: InMemoryCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

function hold(number: number): Promise<number> {
  const id = Buffer.alloc(16, 1);
  id.writeUInt32BE(number, 12);
  return new Promise((resolve, reject) => {
    cluster!
      .node('a')
      .coordinator.submit.hold({ id, keys: [key], forCommit: false }, {}, { resolve, reject });
  });
}

const holding = (): boolean[] => cluster!.nodes.map(({ coordinator }) => !coordinator.heldKeys.isEmpty);

describe('holds', () => {
  it('begin at the other members if one fails to take the notice', async () => {
    cluster = await startInMemoryCluster(3);
    const { replica } = cluster.services('c');
    Object.assign(replica, { hold: () => Promise.reject(new KvError('unavailable', 'the node stops')) });
    await hold(1);
    expect(holding()).toEqual([true, true, false]);
  });

  it('of clients begin 64 at a time, and leave nothing behind', async () => {
    cluster = await startInMemoryCluster(3);
    const holds = Array.from({ length: 100 }, (_, number) => hold(number));
    await sleep(100);
    expect(cluster.node('a').coordinator.counters().holds).toBe(64);
    await Promise.all(holds);
    expect(cluster.node('a').coordinator.counters().holds).toBe(100);
    await sleep(300);
    expect(holding()).toEqual([false, false, false]);
  });
});

describe('the keys of an atomic read or a hold', () => {
  const packed = (count: number) =>
    packKeys(Array.from({ length: count }, () => ({ key, omitsValue: false })));

  it.each([
    ['there are more than 1024 keys', packed(1_025)],
    ['the last key is cut short', packed(2).subarray(0, -1)],
    ['the mode 3 of a key is not known', Buffer.of(1, 0, 3, 97)],
  ])('are refused if %s', (message, bytes) => {
    expect(() => toKeysToRead(bytes, localPrincipal)).toThrow(`keys: ${message}`);
  });
});
