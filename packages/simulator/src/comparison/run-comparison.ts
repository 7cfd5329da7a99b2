import { type SceneReport, tableOf } from '../scenes/report.js';
import type { AcceptedDifference } from './accepted-differences.js';
import { type Difference, differencesOf } from './differences.js';
import { describeSituation, drawSituation } from './situation.js';

/** The parsed command line of `sim --against`. */
export interface ComparisonCommand {
  /** The folder of the other checkout. */
  readonly against: string;
  readonly seeds: readonly number[];
  readonly table: boolean;
  /** No further seed starts after this time. With 0 there is no limit. */
  readonly minutes: number;
  readonly workers: number;
}

export interface SituationTask {
  readonly seed: number;
  readonly timing: number;
}

export interface ComparisonPorts {
  readonly playToday: (task: SituationTask) => Promise<SceneReport>;
  readonly playOther: (task: SituationTask) => Promise<SceneReport>;
  readonly acceptedDifferences: readonly AcceptedDifference[];
  readonly elapsedMs: () => number;
  readonly print: (line: string) => void;
}

export interface ComparisonSummary {
  readonly compared: number;
  /** Counts the seeds for which no time was left. */
  readonly skipped: number;
  readonly reported: number[];
  /** These seeds have only accepted differences. */
  readonly accepted: number[];
}

/**
 * A difference counts if the first timing shows it, and all but one of the others. Chance, such as which node
 * a client happens to use, can make one of two equal clients the worse in a quarter of the timings. That
 * passes this test only once in 3,000 times.
 */
const timings = 8;
const missesMax = 1;

/** Plays the situation of each seed with both clients, and prints where today's is clearly worse. */
export async function runComparison(
  command: ComparisonCommand,
  ports: ComparisonPorts,
): Promise<ComparisonSummary> {
  const { against, seeds, minutes, workers } = command;
  const waiting = [...seeds];
  const reported: number[] = [];
  const accepted: number[] = [];

  async function judge(seed: number): Promise<void> {
    const problems = await problemsOf(seed, command, ports);
    if (problems.length === 0) return;
    const situation = describeSituation(drawSituation(seed));
    const open = problems.filter(
      (problem) => !ports.acceptedDifferences.some(({ pattern }) => pattern.test(`${situation}: ${problem}`)),
    );
    (open.length > 0 ? reported : accepted).push(seed);
    const replay = `replay: npm run -s sim -- --against ${against} --from ${seed} --seeds 1 --table`;
    if (open.length > 0) ports.print([`seed ${seed}: ${situation}`, ...open, replay].join('\n  '));
  }

  async function work(): Promise<void> {
    while (waiting.length > 0 && (minutes === 0 || ports.elapsedMs() < minutes * 60_000))
      await judge(waiting.shift()!);
  }

  await Promise.all(Array.from({ length: workers }, work));
  for (const list of [reported, accepted]) list.sort((a, b) => a - b);
  return { compared: seeds.length - waiting.length, skipped: waiting.length, reported, accepted };
}

/** Describes the differences that repeat. It plays no further timing once none is left. */
async function problemsOf(
  seed: number,
  { table }: ComparisonCommand,
  { playToday, playOther, print }: ComparisonPorts,
): Promise<string[]> {
  let repeated: Difference[][] = [];
  for (let timing = 0; timing < timings; timing += 1) {
    const today = await playToday({ seed, timing });
    const other = await playOther({ seed, timing });
    if (table) {
      print(`seed ${seed}, timing ${timing}: ${describeSituation(drawSituation(seed))}`);
      print(`${tableOf("today's client", today)}\n${tableOf('the other client', other)}`);
    }
    if (today.defects.length > 0) return [`today's client met a defect: ${today.defects[0]}`];
    if (other.rows.length === 0) return [`the other client could not be measured: ${other.defects[0]}`];
    const found = differencesOf(today, other);
    if (timing === 0) repeated = found.map((difference) => [difference]);
    else
      for (const series of repeated)
        series.push(...found.filter(({ figure }) => figure === series[0]!.figure));
    repeated = repeated.filter((series) => timing + 1 - series.length <= missesMax);
    if (repeated.length === 0) break;
  }
  return repeated.map(describeSeries);
}

function describeSeries(series: readonly Difference[]): string {
  const mean = (client: 'today' | 'other'): number =>
    Math.round(series.reduce((sum, difference) => sum + difference[client], 0) / series.length);
  return `${series[0]!.figure}: ${mean('today')} today, and ${mean('other')} with the other client`;
}
