import { describeDifference } from './differences.js';
import { type ComparisonPorts, SeedComparison } from './seed-comparison.js';

/** The parsed command line of `sim --against`. */
export interface ComparisonCommand {
  /** The folder of the other checkout. */
  readonly against: string;
  /** The name of a regression that is planted in today's client. */
  readonly bug?: string | undefined;
  readonly seeds: readonly number[];
  readonly table: boolean;
  /** No further play starts after this time. With 0 there is no limit. */
  readonly minutes: number;
  readonly workers: number;
}

export interface ComparisonSummary {
  /** Counts the seeds that were played at least once. */
  readonly played: number;
  /** Counts the seeds for which no time was left. */
  readonly unplayed: number;
  /** These seeds have shown a difference, and no time was left to confirm or dismiss it. */
  readonly undecided: number[];
  readonly reported: number[];
  /** These seeds have shown an accepted difference, and no other one was confirmed. */
  readonly accepted: number[];
}

/** The first plays report their progress after this many seeds. */
const seedsPerLine = 10;

/**
 * Plays the situation of each seed with both clients, and prints where today's is clearly worse. Replays cost far
 * more than first plays, so they wait until each seed has been played, and begin with the largest difference.
 */
export async function runComparison(
  command: ComparisonCommand,
  ports: ComparisonPorts,
): Promise<ComparisonSummary> {
  const { minutes, workers } = command;
  const all = command.seeds.map((seed) => new SeedComparison(seed, ports, command));
  const inState = (state: SeedComparison['state']) => all.filter((each) => each.state === state);
  const hasTime = (): boolean => minutes === 0 || ports.elapsedMs() < minutes * 60_000;

  async function playInOrder(waiting: SeedComparison[], play: (each: SeedComparison) => Promise<void>) {
    const work = async (): Promise<void> => {
      while (waiting.length > 0 && hasTime()) {
        const comparison = waiting.shift()!;
        await play(comparison);
        if (comparison.problems.length > 0) ports.print(reportOf(comparison, command));
      }
    };
    await Promise.all(Array.from({ length: workers }, work));
  }

  let played = 0;
  await playInOrder(inState('unplayed'), async (comparison) => {
    await comparison.playNextTiming();
    played += 1;
    if (played % seedsPerLine === 0 || played === all.length)
      ports.print(`played ${played} of ${all.length} seeds; ${inState('undecided').length} need replays`);
  });

  await playInOrder(inState('undecided').sort(largestFirst), async (comparison) => {
    do await comparison.playNextTiming();
    while (comparison.state === 'undecided' && hasTime());
  });

  const left = { unplayed: inState('unplayed'), undecided: inState('undecided').sort(largestFirst) };
  for (const line of linesOnSkipped(left, command)) ports.print(line);
  return {
    played,
    unplayed: left.unplayed.length,
    undecided: seedsOf(left.undecided),
    reported: seedsOf(all.filter(({ problems }) => problems.length > 0)),
    accepted: seedsOf(all.filter((each) => each.hasAcceptedDifference && each.problems.length === 0)),
  };
}

function largestFirst(a: SeedComparison, b: SeedComparison): number {
  return b.largestDifference!.excess - a.largestDifference!.excess;
}

function reportOf({ seed, situation, problems }: SeedComparison, command: ComparisonCommand): string {
  return [`seed ${seed}: ${situation}`, ...problems, replayLine(seed, command)].join('\n  ');
}

function linesOnSkipped(
  { unplayed, undecided }: Record<'unplayed' | 'undecided', readonly SeedComparison[]>,
  command: ComparisonCommand,
): string[] {
  const lines = undecided.map(({ seed, largestDifference }) =>
    [
      `skipped: the time ran out before seed ${seed} was replayed often enough to tell a regression from chance`,
      `its first play had ${describeDifference(largestDifference!)}`,
      replayLine(seed, command),
    ].join('\n  '),
  );
  if (unplayed.length === 0) return lines;
  const count = `${unplayed.length} of ${command.seeds.length} seeds`;
  return [
    ...lines,
    `skipped: the time ran out, so ${count} were not played, from seed ${unplayed[0]!.seed} on`,
  ];
}

function replayLine(seed: number, { against, bug }: ComparisonCommand): string {
  const planted = bug === undefined ? '' : ` --bug ${bug}`;
  return `replay: npm run -s sim -- --against ${against}${planted} --from ${seed} --seeds 1 --table`;
}

function seedsOf(comparisons: readonly SeedComparison[]): number[] {
  return comparisons.map(({ seed }) => seed);
}
