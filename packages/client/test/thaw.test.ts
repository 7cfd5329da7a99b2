import { describe, expect, it } from '@jest/globals';
import { IncrementResponse } from '@kv/proto';
import { createManualClock, createManualTimers, type ManualClock } from '@kv/testing';

import { silence, startRelay } from '../../streams/test/relay.js';
import { grpcTransport, KvClient } from '../src/index.js';
import { watchingClient } from './fake-watches.js';
import { cleanups, now, serve } from './grpc-node.js';

/** The sockets are real, but time moves only when the test says so. An operation that waited for a time-out would never end. */
async function clientBehindNat() {
  let count = 0;
  const { endpoint } = await serve({
    answer: () => ({
      increment: IncrementResponse.fromPartial({ sum: String((count += 1)), serverTime: now }),
    }),
  });
  const nat = await startRelay(Number(endpoint.split(':')[1]));
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const transport = grpcTransport({}, { clock, timers });
  const client = new KvClient(`127.0.0.1:${nat.port}`, { routing: false }, { clock, timers, transport });
  cleanups.push(
    () => nat.close(),
    () => client.close(),
  );
  await client.increment('n');
  return { client, nat, clock, timers };
}

function freeze(clock: ManualClock): void {
  clock.advance(60_000);
}

function suspend(clock: ManualClock): void {
  clock.advance(1);
  clock.jump(60_000);
}

describe.each([
  ['a freeze', freeze],
  ['a suspend, in which the monotonic clock stands still', suspend],
])('after %s', (_, pause) => {
  it.each(['an operation', 'a timer'])(
    'silently dropped connections are replaced without a wait, if %s runs first',
    async (first) => {
      const { client, nat, clock, timers } = await clientBehindNat();
      for (const count of [2, 3]) {
        nat.connections.forEach(silence);
        pause(clock);
        if (first === 'a timer') timers.advance(1_000);
        expect(await client.increment('n')).toBe(count);
      }
    },
  );

  it('a mirror is stale at once, and stays so although an old mark has waited in its socket', async () => {
    const { cluster, client, nextCall } = watchingClient();
    const opening = client.mirror({ prefix: '' });
    const call = await nextCall();
    await call.send({ flag: ['old', 1] }, { syncedAtMs: 10 });
    const mirror = await opening;
    const told: string[] = [];
    mirror.onChange(({ type }) => told.push(type));

    pause(cluster.ports.clock as ManualClock);
    expect([mirror.isStale, mirror.staleSinceMs, mirror.get('flag')]).toEqual([true, 10, 'old']);
    await call.mark(11);
    expect(mirror.isStale).toBe(true);

    const listing = await nextCall();
    pause(cluster.ports.clock as ManualClock);
    await listing.send({ flag: ['old', 1] }, { syncedAtMs: 12 });
    expect(mirror.isStale).toBe(true);

    await (await nextCall()).send({ flag: ['new', 2] }, { syncedAtMs: 13 });
    expect([mirror.isStale, mirror.get('flag'), told]).toEqual([false, 'new', ['stale', 'put', 'synced']]);
  });
});

it('a client that was only idle, or stalled briefly, keeps its connection', async () => {
  const { client, nat, clock, timers } = await clientBehindNat();
  timers.advance(6_000);
  await client.increment('n');
  clock.advance(3_000);
  await client.increment('n');
  expect(nat.connections).toHaveLength(1);
});
