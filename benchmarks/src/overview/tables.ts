import { alignedTable, median } from '../harness/index.js';
import type { Load, LoadFigures } from '../load/load.js';
import type { OverviewPart } from './options.js';
import { medianOf, type Overview, type Row } from './overview.js';

/** Renders the rates and the latencies of a measured part, and says how far its rounds lay apart. */
export function renderTables(
  { contenders, parts, date }: Overview,
  part: OverviewPart,
  showsLatency: (load: Load) => boolean = () => true,
): string {
  const rows = parts[part]!;
  const roundCount = rows[0]!.cells[0]!.length;
  const table = (
    title: string,
    shown: readonly Row[],
    cellOf: (rounds: readonly LoadFigures[]) => string,
  ): string =>
    alignedTable(
      [title, ...contenders.map(({ name }) => name)],
      shown.map(({ load, cells }) => [nameOf(part, load), ...cells.map(cellOf)]),
    );
  const rate = (rounds: readonly LoadFigures[]): string => rounded(medianOf(rounds, 'opsPerSecond'), 3);
  const latency = (rounds: readonly LoadFigures[]): string =>
    (['p50Us', 'p99Us'] as const).map((name) => rounded(medianOf(rounds, name) / 1_000, 2)).join(' / ');
  const latencyRows = rows.filter(({ load }) => showsLatency(load));
  return [
    table('operations a second', rows, rate),
    table('latency, p50 / p99 in ms', latencyRows, latency),
    `Measured on ${date}. ${roundCount === 1 ? 'Each figure is of a single round.' : noiseOf(rows, roundCount)}`,
  ].join('\n\n');
}

export function renderMachine({ machine, peers }: Overview): string {
  const { cores, cpu, memoryBytes, platform, node } = machine;
  // Programs print their version among other things, such as "Redis server v=7.0.15 sha=…".
  const versions = Object.entries(peers).map(
    ([name, line]) => `${name} ${/\d+(\.\d+)+/.exec(line)?.[0] ?? line}`,
  );
  return (
    `The machine has ${cores} cores (${cpu}) and ${Math.round(memoryBytes / 2 ** 30)} GiB of memory.` +
    ` It runs ${[platform, `Node ${node}`, ...versions].join(', ')}.`
  );
}

export function nameOf(part: OverviewPart, { workload, inFlight, keyOrder, valueBytes }: Load): string {
  switch (part) {
    case 'throughput':
    case 'clients':
      return `${workload}, ${inFlight.toLocaleString('en')} in flight`;
    case 'mixes':
      return `${workload}, ${keyOrder === 'zipf' ? 'hot' : keyOrder} keys`;
    case 'values':
      return `${workload}, ${valueBytes / 1_000} KB`;
  }
}

function noiseOf(rows: readonly Row[], roundCount: number): string {
  const percents = rows
    .flatMap(({ cells }) => cells)
    .map((rounds) => {
      const rates = rounds.map(({ opsPerSecond }) => opsPerSecond);
      return (100 * (Math.max(...rates) - Math.min(...rates))) / median(rates);
    });
  return (
    `Each figure is the median of ${roundCount} rounds. The fastest and the slowest round typically differ by` +
    ` ${Math.round(median(percents))} % of the rate, and at most by ${Math.round(Math.max(...percents))} %.`
  );
}

function rounded(value: number, digits: number): string {
  return value.toLocaleString('en', { minimumSignificantDigits: digits, maximumSignificantDigits: digits });
}
