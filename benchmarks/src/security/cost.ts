/** Gets and puts at the peak, on clusters that take turns. A second bare cluster shows how much of a ratio is noise. */
import { usageOf } from '../load/process-usage.js';
import { quantile, spread } from './figures.js';
import type { Features, Trial } from './trial.js';

const variants: readonly (readonly [string, Features])[] = [
  ['bare', {}],
  ['bare again', {}],
  ['metrics and users', { metrics: true, users: true }],
  ['mutual TLS', { tls: true }],
];
/** New processes for each, since two processes of the same code differ for as long as they live. */
const generations = 5;
const warmUpRounds = 3;
const rounds = 7;
const inFlight = 1_024;
const operations = 100_000;
const value = 'v'.repeat(100);

type Cluster = Awaited<ReturnType<Trial['cluster']>>;
type Round = readonly Record<'rate' | 'cpuSeconds', number>[];

export async function* measureCost(trial: Trial): AsyncGenerator<string> {
  const all: (readonly Round[])[] = [];
  while (all.length < generations) all.push(await measureGeneration(trial));
  yield `bare: ${spread(all.flat().map(([bare]) => bare!.rate / 1_000))} thousand operations a second`;
  for (const [index, [name]] of [...variants.entries()].slice(1)) {
    const ratio = (of: keyof Round[number]): string =>
      spread(
        all.map((generation) =>
          quantile(
            generation.map((round) => round[index]![of] / round[0]![of]),
            0.5,
          ),
        ),
      );
    yield `${name} ÷ bare: rate ${ratio('rate')}, processor time of nodes and client ${ratio('cpuSeconds')}`;
  }
}

async function measureGeneration(trial: Trial): Promise<readonly Round[]> {
  const clusters: Cluster[] = [];
  for (const [, features] of variants) clusters.push(await trial.cluster(features));
  const measured: Round[] = [];
  while (measured.length < warmUpRounds + rounds) {
    const round: Round[number][] = [];
    for (const turn of variants.keys()) {
      const index = (turn + measured.length) % variants.length;
      round[index] = await measureTurn(clusters[index]!, variants[index]![1]);
    }
    measured.push(round);
  }
  await trial.stopClusters();
  return measured.slice(warmUpRounds);
}

async function measureTurn({ client, pids, scrape }: Cluster, { metrics }: Features): Promise<Round[number]> {
  const cpuSeconds = (): number => usageOf([process.pid, ...pids])!.cpuSeconds;
  const [cpuBefore, beganMs] = [cpuSeconds(), performance.now()];
  let left = operations;
  const work = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      const key = `key:${left % 49_999}`;
      await (left % 2 === 0 ? client.put(key, value) : client.get(key));
    }
  };
  await Promise.all([...Array.from({ length: inFlight }, work), metrics && scrape()]);
  return { rate: (1_000 * operations) / (performance.now() - beganMs), cpuSeconds: cpuSeconds() - cpuBefore };
}
