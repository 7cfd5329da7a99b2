import {
  colourOf,
  createScale,
  drawFrame,
  frame,
  type Frame,
  label,
  round,
  type ScaleKind,
  short,
} from './svg.js';

export interface LinePlot extends Frame {
  readonly kind: 'lines';
  readonly xScale: ScaleKind;
  readonly yScale: ScaleKind;
  readonly series: readonly Series[];
}

export interface Series {
  readonly name: string;
  /** In the order of x. */
  readonly points: readonly { readonly x: number; readonly y: number }[];
}

export function drawLines({ xScale, yScale, series, ...labels }: LinePlot): string {
  const { width, height, left, right, top, bottom } = frame;
  const points = series.flatMap((each) => each.points);
  const x = createScale(
    xScale,
    points.map((point) => point.x),
    [left, width - right],
  );
  const y = createScale(
    yScale,
    points.map((point) => point.y),
    [height - bottom, top],
  );
  const lines = series.map(({ points: own }, index) =>
    drawSeries(
      own.map((point) => ({ x: x.at(point.x), y: y.at(point.y) })),
      { colour: colourOf(index) },
    ),
  );
  // Where there are few different places, each of them is named; else the round numbers.
  const places = [...new Set(points.map((point) => point.x))];
  const ticks = (places.length <= 8 ? places : x.ticks).map((value) =>
    label(x.at(value), height - bottom + 18, short(value), 'middle'),
  );
  return drawFrame(
    labels,
    y,
    series.map(({ name }) => name),
    [...ticks, ...lines].join('\n'),
  );
}

/** A line with a dot at each point. @param points in pixels */
export function drawSeries(
  points: Series['points'],
  { colour, isDashed = false }: { readonly colour: string; readonly isDashed?: boolean },
): string {
  const at = points.map(({ x, y }) => `${round(x)},${round(y)}`).join(' ');
  const dots = points.map(
    ({ x, y }) => `<circle cx="${round(x)}" cy="${round(y)}" r="2.5" fill="${colour}"/>`,
  );
  const dashes = isDashed ? ' stroke-dasharray="6 4"' : '';
  return `<polyline fill="none" stroke="${colour}" stroke-width="1.8"${dashes} points="${at}"/>${dots.join('')}`;
}
