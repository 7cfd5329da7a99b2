/** Measures a good client of two equal clusters in turn. In one of them, the node that it asks also has bad clients. */
import { fork } from 'node:child_process';
import { once } from 'node:events';

import type { KvClient } from '@kv/client';

import { formatSpread, inParallel, quantile, usageOf } from '../harness/index.js';
import type { Trial } from './trial.js';

/** This many rounds last long enough for two keep-alive pings to every idle connection. */
const rounds = 21;
const turnMs = 2_000;
const inFlight = 16;

export async function* measureHostile(trial: Trial): AsyncGenerator<string> {
  const calm = await trial.cluster({ metrics: true, users: true });
  const beset = await trial.cluster({ metrics: true, users: true });
  await beset.client.put('key:large', 'v'.repeat(2 ** 16));
  for (const { clientOfFirst } of [calm, beset, calm, beset]) await p99Of(clientOfFirst);
  const residentMiB = (): number => Math.round(usageOf(beset.pids.slice(0, 1)).residentBytes / 2 ** 20);
  const memory = [residentMiB()];
  const env = { KV_PORT: String(beset.port), KV_TOKEN: trial.token };
  const bad = fork(new URL('bad-clients.js', import.meta.url), { env });
  try {
    await once(bad, 'message', { signal: AbortSignal.timeout(120_000) });
    const ratios: number[] = [];
    while (ratios.length < rounds) {
      ratios.push((await p99Of(beset.clientOfFirst)) / (await p99Of(calm.clientOfFirst)));
      memory.push(residentMiB());
    }
    yield `p99 beside bad clients ÷ without: ${formatSpread(ratios)}`;
    yield `resident MiB, before and after each round: ${memory.join(' ')}`;
    yield* (await beset.scrape()).split('\n').filter((line) => line.startsWith('kv_connection'));
  } finally {
    bad.kill();
  }
}

async function p99Of(client: KvClient): Promise<number> {
  const endsMs = performance.now() + turnMs;
  const latencies: number[] = [];
  const work = async (worker: number): Promise<void> => {
    for (let beganMs = performance.now(); beganMs < endsMs; beganMs = performance.now()) {
      await (latencies.length % 2 === 0 ? client.put(`key:${worker}`, 'v') : client.get(`key:${worker}`));
      latencies.push(performance.now() - beganMs);
    }
  };
  await inParallel(inFlight, work);
  return quantile(latencies, 0.99);
}
