import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { MemberState } from '@kv/proto';

import type { ClientConnection } from '../../transport/transport.js';
import { KvClient } from '../kv-client.js';

/** Creates a client that reaches only `a` of three members, all of which `a` sees as up. Its timers never fire. */
function clientOf(endpoints: string) {
  const members = ['a', 'b', 'c'].map((id, index) => ({
    id,
    number: index + 1,
    address: `${id}:1`,
    state: MemberState.UP,
  }));
  const cluster = {
    clusterId: 'x',
    epoch: 1,
    replicationFactor: 3,
    members,
    partitions: [{ members: [1, 2, 3] }],
  };
  const status = {
    clusterId: 'x',
    id: 'a',
    serving: true,
    serverTime: 1,
    memoryBytes: 0,
    memoryBytesMax: 1,
    damagedPartitions: [],
  };
  const connect = (endpoint: string) => {
    const answer = (response: object) => () =>
      endpoint === 'a:1' ? Promise.resolve(response) : Promise.reject(new KvError('unavailable', 'refused'));
    return {
      status: answer(status),
      describe: answer(cluster),
      close: () => undefined,
    } as unknown as ClientConnection;
  };
  const time = { ms: 0 };
  const clock = { nowMs: () => time.ms, monotonicMs: () => time.ms };
  const timers = { after: () => () => undefined, nextTurn: () => undefined };
  return { time, client: new KvClient(endpoints, {}, { transport: { connect }, clock, timers }) };
}

it('health() counts unreachable listed nodes as down, until their peers have had time to notice a failure', async () => {
  const { client, time } = clientOf('a:1,b:1,c:1');
  expect((await client.health()).canRead).toBe(false);
  time.ms += 5_001;
  expect((await client.health()).canWrite).toBe(true);
});

it('health() trusts a node about peers that the client has never reached, as behind a proxy', async () => {
  expect((await clientOf('a:1').client.health()).canWrite).toBe(true);
});
