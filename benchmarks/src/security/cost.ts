/** Compares the peak rates of clusters with and without each feature. A second plain cluster shows how much of a ratio is noise. */
import { closedLoop, formatSpread, inTurns, median, ratios, usageOf } from '../harness/index.js';
import type { Features, Trial } from './trial.js';

const variants: readonly (readonly [string, Features])[] = [
  ['plain', {}],
  ['a second plain cluster', {}],
  ['metrics and users', { metrics: true, users: true }],
  ['mutual TLS', { tls: true }],
];
/** Each generation starts new processes, because two processes of the same code differ in speed for as long as they live. */
const generations = 5;
const warmUpRounds = 3;
const rounds = 7;
const inFlight = 1_024;
const operations = 100_000;
const value = 'v'.repeat(100);

type Cluster = Awaited<ReturnType<Trial['cluster']>>;
type Figures = Record<'rate' | 'cpuSeconds', number>;

export async function* measureCost(trial: Trial): AsyncGenerator<string> {
  const all: Figures[][][] = [];
  while (all.length < generations) all.push(await measureGeneration(trial));
  const plainRates = all.flatMap(([plain]) => plain!.map(({ rate }) => rate / 1_000));
  yield `plain: ${formatSpread(plainRates)} thousand operations a second`;
  for (const [index, [name]] of [...variants.entries()].slice(1)) {
    const ratio = (figure: keyof Figures): string => {
      const valuesOf = (turns: Figures[]): number[] => turns.map((turn) => turn[figure]);
      return formatSpread(all.map((sides) => median(ratios(valuesOf(sides[index]!), valuesOf(sides[0]!)))));
    };
    yield `${name} ÷ plain: rate ${ratio('rate')}, CPU time of nodes and client ${ratio('cpuSeconds')}`;
  }
}

/** Returns the figures by variant, and then by round. */
async function measureGeneration(trial: Trial): Promise<Figures[][]> {
  const sides: (() => Promise<Figures>)[] = [];
  for (const [, features] of variants) {
    const cluster = await trial.cluster(features);
    sides.push(() => measureTurn(cluster, features));
  }
  const results = await inTurns(sides, warmUpRounds + rounds);
  await trial.stopClusters();
  return results.map((turns) => turns.slice(warmUpRounds));
}

async function measureTurn({ client, pids, scrape }: Cluster, { metrics }: Features): Promise<Figures> {
  const cpuSeconds = (): number => usageOf([process.pid, ...pids]).cpuSeconds;
  const [cpuBefore, startMs] = [cpuSeconds(), performance.now()];
  const operation = (number: number): Promise<unknown> => {
    const key = `key:${number % 49_999}`;
    return number % 2 === 0 ? client.put(key, value) : client.get(key);
  };
  await Promise.all([
    closedLoop(operation, inFlight, (started) => started < operations),
    metrics && scrape(),
  ]);
  return { rate: (1_000 * operations) / (performance.now() - startMs), cpuSeconds: cpuSeconds() - cpuBefore };
}
