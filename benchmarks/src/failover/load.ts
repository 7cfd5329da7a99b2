/** Each write has a key of its own, so that no later write can hide its loss. */
import { setTimeout as sleep } from 'node:timers/promises';

import { closedLoop, messageOf } from '../harness/index.js';
import { type Client, operationTimeoutMs } from './systems/system.js';

export const kinds = ['get', 'put', 'increment'] as const;
export type Kind = (typeof kinds)[number];

export interface Sample {
  readonly kind: Kind;
  readonly key: string;
  /** The time at which the operation was due, counted from the start of the fault. */
  readonly dueMs: number;
  /** The wait begins when the operation is due, even if a busy application starts it later. */
  readonly waitMs: number;
  readonly failure: string | undefined;
}

export interface Audit {
  readonly missing: number;
  readonly countedTwice: number;
}

const tickMs = 10;
const ticksPerIncrement = 5;
const readKeyCount = 300;
const inFlight = 16;
const value = 'v'.repeat(100);

export async function storeKeysToRead(client: Client): Promise<void> {
  await closedLoop(
    (number) => client.put(`get:${number}`, value),
    inFlight,
    (started) => started < readKeyCount,
  );
}

/** Starts 100 gets, 100 puts and 20 increments a second, without waiting for answers. The times are those of `performance.now()`. */
export async function runLoad(
  client: Client,
  { faultAtMs, endAtMs }: Readonly<Record<'faultAtMs' | 'endAtMs', number>>,
): Promise<Sample[]> {
  async function sample(kind: Kind, number: number, dueAtMs: number): Promise<Sample> {
    const key = `${kind}:${number}`;
    const failure = await Promise.race([
      perform(client, kind, key).then(() => undefined, messageOf),
      sleep(operationTimeoutMs, 'no answer in time', { ref: false }),
    ]);
    return { kind, key, dueMs: dueAtMs - faultAtMs, waitMs: performance.now() - dueAtMs, failure };
  }
  const samples: Promise<Sample>[] = [];
  const startAtMs = performance.now();
  for (let tick = 0; startAtMs + tick * tickMs < endAtMs; tick += 1) {
    const dueAtMs = startAtMs + tick * tickMs;
    while (performance.now() < dueAtMs) await sleep(Math.max(1, dueAtMs - performance.now()));
    samples.push(sample('get', tick % readKeyCount, dueAtMs), sample('put', tick, dueAtMs));
    if (tick % ticksPerIncrement === 0) samples.push(sample('increment', tick, dueAtMs));
  }
  return Promise.all(samples);
}

async function perform(client: Client, kind: Kind, key: string): Promise<void> {
  if (kind === 'put') await client.put(key, value);
  else if (kind === 'increment') await client.increment(key);
  else if ((await client.get(key)) !== value) throw new Error('a get returned a wrong value');
}

/** Reads every acknowledged write back. A read that fails ends the benchmark, because it proves nothing. */
export async function audit(client: Pick<Client, 'get'>, samples: readonly Sample[]): Promise<Audit> {
  const acknowledged = samples.filter(({ kind, failure }) => kind !== 'get' && failure === undefined);
  const counts = { missing: 0, countedTwice: 0 };
  async function check(index: number): Promise<void> {
    const { kind, key } = acknowledged[index]!;
    const found = await client.get(key);
    if (kind === 'increment' && Number(found) > 1) counts.countedTwice += 1;
    else if (found !== (kind === 'put' ? value : '1')) counts.missing += 1;
  }
  await closedLoop(check, inFlight, (started) => started < acknowledged.length);
  return counts;
}
