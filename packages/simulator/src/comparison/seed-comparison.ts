import { type SceneReport, tableOf } from '../scenes/report.js';
import type { AcceptedDifference } from './accepted-differences.js';
import { describeDifference, type Difference, differencesOf, exceeds } from './differences.js';
import { Evidence } from './evidence.js';
import { describeSituation, drawSituation } from './situation.js';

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

/** A difference that is still open after so many timings is dismissed. */
const timingsMax = 30;

/**
 * Compares both clients in the situation of one seed. The first timing finds the differences, and later timings
 * confirm or dismiss them. An accepted difference costs no further timing.
 */
export class SeedComparison {
  readonly seed: number;
  readonly situation: string;
  /** The difference of the first timing that exceeds its tolerance the most. */
  largestDifference: Difference | undefined;
  hasAcceptedDifference = false;
  readonly #ports: ComparisonPorts;
  readonly #printsTables: boolean;
  #timings = 0;
  #suspects: Evidence[] = [];
  #defect: string | undefined;

  constructor(seed: number, ports: ComparisonPorts, { table }: { readonly table: boolean }) {
    this.seed = seed;
    this.situation = describeSituation(drawSituation(seed));
    this.#ports = ports;
    this.#printsTables = table;
  }

  get state(): 'unplayed' | 'undecided' | 'decided' {
    if (this.#timings === 0) return 'unplayed';
    if (this.#defect !== undefined || this.#timings === timingsMax) return 'decided';
    return this.#suspects.some(({ verdict }) => verdict === 'open') ? 'undecided' : 'decided';
  }

  get problems(): string[] {
    if (this.#defect !== undefined) return [this.#defect];
    const confirmed = this.#suspects.filter(({ verdict }) => verdict === 'confirmed');
    return confirmed.map(({ difference }) => describeDifference(difference));
  }

  async playNextTiming(): Promise<void> {
    const { playToday, playOther, print } = this.#ports;
    const task = { seed: this.seed, timing: this.#timings };
    // Both plays start together, so that the last seeds keep two workers busy.
    const [today, other] = await Promise.all([playToday(task), playOther(task)]);
    this.#timings += 1;
    if (this.#printsTables) {
      print(`seed ${task.seed}, timing ${task.timing}: ${this.situation}`);
      print(`${tableOf("today's client", today)}\n${tableOf('the other client', other)}`);
    }
    if (today.defects.length > 0) this.#defect = `today's client met a defect: ${today.defects[0]}`;
    if (other.rows.length === 0)
      this.#defect ??= `the other client could not be measured: ${other.defects[0]}`;
    if (this.#defect !== undefined) return;

    const differences = differencesOf(today, other);
    const worse = differences.filter((difference) => !this.#isAccepted(difference));
    this.hasAcceptedDifference ||= worse.length < differences.length;
    if (task.timing === 0) {
      this.#suspects = worse.map(({ figure }) => new Evidence(figure));
      this.largestDifference = worse.toSorted((a, b) => b.excess - a.excess)[0];
    }
    const better = differencesOf(other, today);
    for (const evidence of this.#suspects) evidence.add({ worse, better });
  }

  #isAccepted(difference: Difference): boolean {
    const line = `${this.situation}: ${describeDifference(difference)}`;
    return this.#ports.acceptedDifferences.some(
      ({ pattern, upperBound }) => pattern.test(line) && !exceeds(difference, upperBound),
    );
  }
}
