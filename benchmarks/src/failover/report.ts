import { alignedTable, quantile } from '../harness/index.js';
import { colours, drawPanels } from '../harness/plot.js';
import { type Kind, kinds, type Sample } from './load.js';
import type { Run } from './measure.js';

const slowMs = 100;
const plotStepMs = 100;
const plottedSeconds = [-1, 0, 1, 2, 3, 4, 5];

const lines = [
  { name: 'kv: put', system: 'kv', kind: 'put', colour: colours.blue, isDashed: false },
  { name: 'kv: increment', system: 'kv', kind: 'increment', colour: colours.blue, isDashed: true },
  { name: 'etcd: put', system: 'etcd', kind: 'put', colour: colours.grey, isDashed: false },
  { name: 'etcd, 250 ms', system: 'etcd-250', kind: 'put', colour: colours.grey, isDashed: true },
  { name: 'Redis: SET', system: 'redis', kind: 'put', colour: colours.orange, isDashed: false },
] as const;

type Columns = Readonly<Record<string, (run: Run) => number>>;

/** A cell has the median of the runs, and their range if they differ. */
export function renderTables(runs: readonly Run[]): string {
  const byKind = (figureOf: (samples: readonly Sample[]) => number): Columns =>
    Object.fromEntries(kinds.map((kind) => [kind, (run) => figureOf(duringFault(run, kind))]));
  const tables: Record<string, Columns> = {
    'longest wait in ms': byKind(longestWaitMs),
    [`% slower than ${slowMs} ms`]: byKind(slowPercent),
    'failed operations': byKind((samples) => samples.filter(({ failure }) => failure !== undefined).length),
    'acknowledged writes': { missing: (run) => run.missing, 'counted twice': (run) => run.countedTwice },
  };
  return Object.entries(tables)
    .map(([title, columns]) => renderTable(title, columns, runs))
    .join('\n\n');
}

function renderTable(title: string, columns: Columns, runs: readonly Run[]): string {
  const nameOf = ({ fault, system }: Run): string => `${fault}: ${system}`;
  const rows = [...new Set(runs.map(nameOf))].map((name) => {
    const own = runs.filter((run) => nameOf(run) === name);
    return [name, ...Object.values(columns).map((figureOf) => medianAndRange(own.map(figureOf)))];
  });
  return alignedTable([title, ...Object.keys(columns)], rows);
}

function medianAndRange(values: readonly number[]): string {
  const at = (share: number): string => Math.round(quantile(values, share)).toLocaleString('en');
  return at(0) === at(1) ? at(0) : `${at(0.5)} (${at(0)}–${at(1)})`;
}

/** Draws a panel for each fault but the stalls. Each line shows the run whose longest wait is the median. */
export function drawPlot(runs: readonly Run[]): string {
  const faults = [...new Set(runs.map(({ fault }) => fault))].filter((fault) => fault !== 'stalling');
  const runsOf = (system: string, fault: string): Run[] =>
    runs.filter((run) => run.system === system && run.fault === fault);
  const drawn = lines.filter(({ system }) => faults.every((fault) => runsOf(system, fault).length > 0));
  const ticks = plottedSeconds.filter((seconds) => seconds * 1_000 < runs[0]!.samples.at(-1)!.dueMs);
  const startsMs: number[] = [];
  for (let ms = ticks[0]! * 1_000; ms <= ticks.at(-1)! * 1_000; ms += plotStepMs) startsMs.push(ms);
  const panels = faults.map((fault) => ({
    title: `${fault.replace('-', ' ')}: latency in ms`,
    places: startsMs.map((ms) => ms / 1_000),
    values: drawn.map(({ system, kind }) => {
      const samples = medianRun(runsOf(system, fault), kind).samples.filter((sample) => sample.kind === kind);
      return startsMs.map((ms) =>
        longestWaitMs(samples.filter(({ dueMs }) => dueMs >= ms && dueMs < ms + plotStepMs)),
      );
    }),
  }));
  const axis = {
    name: 'seconds after the fault',
    scale: (seconds: number) => seconds,
    ticks,
  };
  const rows = [panels.slice(0, 2), panels.slice(2)].filter((row) => row.length > 0);
  return drawPanels('The latency of writes while one of three servers fails', drawn, rows, axis);
}

function medianRun(runs: readonly Run[], kind: Kind): Run {
  const longestOf = (run: Run): number => longestWaitMs(duringFault(run, kind));
  return [...runs].sort((a, b) => longestOf(a) - longestOf(b))[Math.floor(runs.length / 2)]!;
}

/** The operations that were in flight when the fault began count too. */
function duringFault({ samples }: Run, kind: Kind): Sample[] {
  return samples.filter((sample) => sample.kind === kind && sample.dueMs + sample.waitMs >= 0);
}

function longestWaitMs(samples: readonly Sample[]): number {
  return samples.reduce((longest, { waitMs }) => Math.max(longest, waitMs), 0);
}

function slowPercent(samples: readonly Sample[]): number {
  return (100 * samples.filter(({ waitMs }) => waitMs > slowMs).length) / samples.length;
}
