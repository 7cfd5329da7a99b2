import { afterEach, expect, jest, test } from '@jest/globals';
import { type EntryMetadata, isKvError, KvError } from '@kv/client';

import type { Client } from '../../src/ports.js';
import { Sequencer } from '../../src/pubsub/sequencer.js';
import { runGateways } from './run-gateways.js';
import { isLight, seedsOf } from './seeds.js';

/** Seeds 22 and 1021 have failed before. In seeds 2003 and 2006, full disks refuse writes of pub/sub. */
const seeds = seedsOf(`${isLight ? '1' : '1-5'},22,1021,2003,2006`);

const firstRuns = new Map<number, Awaited<ReturnType<typeof runGateways>>>();

afterEach(() => void jest.restoreAllMocks());

test.each(seeds)(
  'two gateways keep one serial order, honest errors and the delivery of messages, with seed %d',
  async (seed) => {
    const run = await runGateways(seed);
    firstRuns.set(seed, run);

    expect(run.violations).toEqual([]);
    expect(Math.min(run.acknowledged, run.heard)).toBeGreaterThan(50);
  },
);

test('a seed gives the same run twice', async () => {
  expect(await runGateways(1)).toEqual(firstRuns.get(1) ?? (await runGateways(1)));
});

/** Replaces the client's `put` by a function that may call the sound one. */
function changePut(
  change: (put: (options: object) => Promise<unknown>, options: object) => Promise<unknown>,
) {
  return (client: Client): void => {
    const put = client.put.bind(client);
    client.put = ((key: Uint8Array, value: Uint8Array, options: object) =>
      change((changed) => put(key, value, changed), options)) as typeof put;
  };
}

const bugs: [string, RegExp, (client: Client) => void][] = [
  [
    'a collection is written whether or not it has changed since its read',
    /is ok, and has taken effect/,
    changePut((put, options) =>
      'ifVersion' in options ? put({ previous: false }).then(() => ({ applied: true })) : put(options),
    ),
  ],
  [
    'a write whose answer is lost counts as not applied',
    /is not-applied, and has taken effect|2 times|was not written/,
    changePut((put, options) =>
      put(options).catch((error: unknown) => {
        throw isKvError(error) ? new KvError(error.code, error.message, { outcome: 'not-applied' }) : error;
      }),
    ),
  ],
  [
    'a feed takes a publisher for a new one after a silence of ten seconds',
    /gets a message twice/,
    () => {
      const accept = Reflect.get(Sequencer.prototype, 'accept');
      const aliases = new Map<Sequencer, Map<string, { name: string; atMs: number }>>();
      if (jest.isMockFunction(accept)) return;
      jest.spyOn(Sequencer.prototype, 'accept').mockImplementation(function (this: Sequencer, batch) {
        const own = aliases.get(this) ?? aliases.set(this, new Map()).get(this)!;
        const { gateway, createdAtMs: atMs } = batch;
        const { name, atMs: lastMs } = own.get(gateway) ?? { name: gateway, atMs };
        own.set(gateway, { name: atMs - lastMs > 10_000 ? `${name}'` : name, atMs: Math.max(atMs, lastMs) });
        return accept.call(this, { ...batch, gateway: own.get(gateway)!.name });
      });
    },
  ],
  [
    'a kept collection counts as current without a new read of its version',
    /LRANGE x/,
    (client) => {
      const getEntry = client.getEntry.bind(client);
      const getMetadata = client.getMetadata.bind(client);
      const fetched = new Map<string, EntryMetadata | undefined>();
      client.getEntry = async (key, options) => {
        const entry = await getEntry(key, options);
        fetched.set(String(key), entry);
        return entry;
      };
      client.getMetadata = async (key, options) => fetched.get(String(key)) ?? getMetadata(key, options);
    },
  ],
];

test.each(bugs)('the checks catch a planted bug: %s', async (_, violation, plant) => {
  // Any change of timing decides anew which seeds have the race that a bug needs.
  const violations: string[] = [];
  for (let seed = 3; seed < 20 && !violations.some((each) => violation.test(each)); seed += 1)
    violations.push(...(await runGateways(seed, plant)).violations);
  expect(violations).toContainEqual(expect.stringMatching(violation));
});
