import type { Command } from './command-line.js';
import type { SeedReport } from './run-seed.js';
import type { SeedTask } from './worker.adapter.js';

export interface SeedsRun {
  readonly run: (task: SeedTask) => Promise<SeedReport>;
  readonly onReport: (report: SeedReport) => void;
  readonly elapsedMs: () => number;
  /** Returns true if no further seed should start. */
  readonly isEnough: (report: SeedReport) => boolean;
}

/** A full run repeats only one in this many seeds, because nondeterministic code shows in most seeds. */
const repeatedEvery = 16;

/** Runs seeds on all workers, until none is left, the time is up, or `isEnough` returns true. */
export async function runSeeds(
  { pairs, full, minutes, nodes, bug, once, workers }: Command,
  { run, onReport, elapsedMs, isEnough }: SeedsRun,
): Promise<SeedReport[]> {
  const reports: SeedReport[] = [];
  let next = 0;
  let isOver = false;
  const mayGoOn = (): boolean =>
    !isOver && next < pairs.length && (minutes === 0 || elapsedMs() < minutes * 60_000);

  async function work(): Promise<void> {
    while (mayGoOn()) {
      const [profile, seed] = pairs[next]!;
      next += 1;
      const isRepeated = !full || seed % repeatedEvery === 0;
      const report = await run({ profile, seed, nodes, bug, twice: !once && isRepeated });
      reports.push(report);
      onReport(report);
      isOver ||= isEnough(report);
    }
  }
  await Promise.all(Array.from({ length: workers }, work));
  return reports;
}
