import { markdownTable, withSpread } from '../storage/markdown.js';
import { type Spread, spreadOf } from '../storage/ratio.js';

/** A figure that is derived from several measurements, most often a ratio. */
export interface KeyFigure<Measurement> {
  /** Includes the unit. */
  readonly name: string;
  /** One value for each round, or none if the run did not measure the figure. */
  readonly values: (measurements: readonly Measurement[]) => readonly number[];
}

export interface MeasuredFigure extends Spread {
  readonly name: string;
}

export function measuredAmong<Measurement>(
  figures: readonly KeyFigure<Measurement>[],
  measurements: readonly Measurement[],
): MeasuredFigure[] {
  return figures.flatMap(({ name, values }) => {
    const given = values(measurements);
    return given.length === 0 ? [] : [{ name, ...spreadOf(given) }];
  });
}

export function renderKeyFigures(figures: readonly MeasuredFigure[]): string {
  return markdownTable(
    ['figure', 'median [least–most]'],
    figures.map((each) => [each.name, withSpread(each)]),
  );
}
