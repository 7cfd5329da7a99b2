import { type SceneReport, tableOf } from '../scenes/report.js';
import type { AcceptedDifference } from './accepted-differences.js';
import { type Difference, differencesOf } from './differences.js';
import { Evidence } from './evidence.js';
import { describeSituation, drawSituation } from './situation.js';

/** The parsed command line of `sim --against`. */
export interface ComparisonCommand {
  /** The folder of the other checkout. */
  readonly against: string;
  /** The name of a regression that is planted in today's client. */
  readonly bug?: string | undefined;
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
  /** These seeds have shown an accepted difference, and no other one was confirmed. */
  readonly accepted: number[];
}

/** A difference that is still open after so many timings is dismissed. */
const timingsMax = 30;

interface Verdict {
  readonly problems: readonly string[];
  readonly hasAcceptedDifference?: boolean;
}

/** Plays the situation of each seed with both clients, and prints where today's is clearly worse. */
export async function runComparison(
  command: ComparisonCommand,
  ports: ComparisonPorts,
): Promise<ComparisonSummary> {
  const { against, bug, seeds, minutes, workers } = command;
  const waiting = [...seeds];
  const reported: number[] = [];
  const accepted: number[] = [];

  async function compare(seed: number): Promise<void> {
    const { problems, hasAcceptedDifference = false } = await judge(seed, command, ports);
    if (problems.length === 0) {
      if (hasAcceptedDifference) accepted.push(seed);
      return;
    }
    reported.push(seed);
    const planted = bug === undefined ? '' : ` --bug ${bug}`;
    const replay = `replay: npm run -s sim -- --against ${against}${planted} --from ${seed} --seeds 1 --table`;
    ports.print(
      [`seed ${seed}: ${describeSituation(drawSituation(seed))}`, ...problems, replay].join('\n  '),
    );
  }

  async function work(): Promise<void> {
    while (waiting.length > 0 && (minutes === 0 || ports.elapsedMs() < minutes * 60_000))
      await compare(waiting.shift()!);
  }

  await Promise.all(Array.from({ length: workers }, work));
  for (const list of [reported, accepted]) list.sort((a, b) => a - b);
  return { compared: seeds.length - waiting.length, skipped: waiting.length, reported, accepted };
}

/**
 * Plays timings until each difference of the first one is confirmed or dismissed. An accepted difference
 * costs no further timing.
 */
async function judge(
  seed: number,
  { table }: ComparisonCommand,
  { playToday, playOther, acceptedDifferences, print }: ComparisonPorts,
): Promise<Verdict> {
  const situation = describeSituation(drawSituation(seed));
  const isAccepted = (difference: Difference): boolean =>
    acceptedDifferences.some(({ pattern }) =>
      pattern.test(`${situation}: ${describeDifference(difference)}`),
    );
  let hasAcceptedDifference = false;
  let suspects: Evidence[] = [];
  for (let timing = 0; timing < timingsMax; timing += 1) {
    const today = await playToday({ seed, timing });
    const other = await playOther({ seed, timing });
    if (table) {
      print(`seed ${seed}, timing ${timing}: ${situation}`);
      print(`${tableOf("today's client", today)}\n${tableOf('the other client', other)}`);
    }
    if (today.defects.length > 0) return { problems: [`today's client met a defect: ${today.defects[0]}`] };
    if (other.rows.length === 0)
      return { problems: [`the other client could not be measured: ${other.defects[0]}`] };

    const differences = differencesOf(today, other);
    hasAcceptedDifference ||= differences.some(isAccepted);
    const worse = differences.filter((difference) => !isAccepted(difference));
    const better = differencesOf(other, today);
    if (timing === 0) suspects = worse.map(({ figure }) => new Evidence(figure));
    for (const evidence of suspects) evidence.add({ worse, better });
    if (suspects.every(({ verdict }) => verdict !== 'open')) break;
  }
  const confirmed = suspects.filter(({ verdict }) => verdict === 'confirmed');
  return {
    problems: confirmed.map(({ difference }) => describeDifference(difference)),
    hasAcceptedDifference,
  };
}

function describeDifference({ figure, today, other }: Difference): string {
  return `${figure}: ${today} today, and ${other} with the other client`;
}
