/**
 * Tells a real difference from chance by a sequential sign test. Chance, such as which node a client happens
 * to use, makes each of two equal clients the worse equally often. So a timing with the opposite result weighs
 * far more than one without a difference. If chance makes a client the worse in a third of the timings, it
 * passes this test less than once in 10,000 times.
 */
import type { Difference, Measurement } from './differences.js';

const points = { worse: 1, same: -1, better: -4 };
const confirmedScore = 11;

/** The figures in which today's client was clearly worse or better in one timing. */
export interface TimingResult {
  readonly worse: readonly Difference[];
  readonly better: readonly Difference[];
}

/** What the timings so far say about one figure. */
export class Evidence {
  readonly #figure: string;
  readonly #differences: Difference[] = [];
  #score = 0;

  constructor(figure: string) {
    this.#figure = figure;
  }

  get verdict(): 'confirmed' | 'dismissed' | 'open' {
    if (this.#score >= confirmedScore) return 'confirmed';
    return this.#score < 0 ? 'dismissed' : 'open';
  }

  /** The mean of the timings that have shown the difference. */
  get difference(): Measurement {
    const mean = (client: 'today' | 'other'): number =>
      Math.round(this.#differences.reduce((sum, each) => sum + each[client], 0) / this.#differences.length);
    return { figure: this.#figure, today: mean('today'), other: mean('other') };
  }

  /** A verdict is final, so later timings do not change it. */
  add({ worse, better }: TimingResult): void {
    if (this.verdict !== 'open') return;
    const isOfFigure = ({ figure }: Difference): boolean => figure === this.#figure;
    const difference = worse.find(isOfFigure);
    if (difference === undefined) {
      this.#score += better.some(isOfFigure) ? points.better : points.same;
      return;
    }
    this.#differences.push(difference);
    this.#score += points.worse;
  }
}
