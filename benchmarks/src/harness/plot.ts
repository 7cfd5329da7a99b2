/** Draws line plots as SVG, with a logarithmic vertical axis. */

export interface Line {
  readonly name: string;
  readonly colour: string;
  readonly isDashed: boolean;
}

export interface Panel {
  readonly title: string;
  /** The places on the horizontal axis, in rising order. */
  readonly places: readonly number[];
  /** Each line has one value for each place. */
  readonly values: readonly (readonly number[])[];
}

export interface HorizontalAxis {
  readonly name: string;
  readonly scale: (place: number) => number;
  /** Without this list, every place gets a tick, and a dot on each line. */
  readonly ticks?: readonly number[];
}

const inFlightAxis: HorizontalAxis = { name: 'operations in flight', scale: Math.log2 };

/** Blue, orange and grey stay distinct for readers who cannot tell red from green. */
export const colours = { blue: '#1668a8', lightBlue: '#6baed6', orange: '#d95f0e', grey: '#555555' } as const;

const width = 860;
const panelHeight = 210;
const margins = { left: 62, top: 78, across: 90, down: 70, bottom: 52 };

/** The panels of a row have the same scale, so that they can be compared. The white background keeps the plot readable on a dark page. */
export function drawPanels(
  title: string,
  lines: readonly Line[],
  rows: readonly (readonly Panel[])[],
  axis = inFlightAxis,
): string {
  const topOf = (down: number): number => margins.top + down * (panelHeight + margins.down);
  const height = topOf(rows.length - 1) + panelHeight + margins.bottom;
  const panels = rows.flatMap((row, down) =>
    row.flatMap((panel, across) => {
      const left = margins.left + (across * width) / row.length;
      const right = left + width / row.length - margins.across;
      const scaled = row.flatMap(({ values }) => values.flat());
      return drawPanel(panel, lines, {
        left,
        right,
        top: topOf(down),
        scaled,
        axis,
        isLowest: down === rows.length - 1,
      });
    }),
  );
  const legend = lines.map((line, index) => {
    const left = margins.left + 158 * index;
    const sample = [left, left + 36].map((x) => ({ x, y: 24 }));
    return drawSeries(sample, line, axis) + label(left + 44, 28, line.name, 'start');
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    `<rect width="${width}" height="${height}" rx="8" fill="white"/>`,
    ...legend,
    ...panels,
    '</svg>\n',
  ].join('\n');
}

interface Frame extends Record<'left' | 'right' | 'top', number> {
  /** The vertical axis encloses these values. */
  readonly scaled: readonly number[];
  readonly axis: HorizontalAxis;
  readonly isLowest: boolean;
}

function drawPanel(
  { title, places, values }: Panel,
  lines: readonly Line[],
  { left, right, top, scaled, axis, isLowest }: Frame,
): string[] {
  const bottom = top + panelHeight;
  const least = axis.scale(places[0]!);
  const span = Math.max(1, axis.scale(places.at(-1)!) - least);
  const xOf = (place: number): number => left + ((right - left) * (axis.scale(place) - least)) / span;
  const y = logScale(scaled, { bottom, top });
  return [
    `<text x="${round(left)}" y="${top - 14}" font-weight="bold">${title}</text>`,
    ...y.ticks.map((value) => {
      const at = round(y.at(value));
      return `<path d="M${round(left)} ${at}H${round(right)}" stroke="#ddd"/>${label(left - 8, at + 4, tickName(value), 'end')}`;
    }),
    ...(axis.ticks ?? places).map((place) =>
      label(xOf(place), bottom + 18, place.toLocaleString('en'), 'middle'),
    ),
    ...(isLowest ? [label((left + right) / 2, bottom + 38, axis.name, 'middle')] : []),
    ...lines.map((line, index) =>
      drawSeries(
        values[index]!.map((value, at) => ({ x: xOf(places[at]!), y: y.at(value) })),
        line,
        axis,
      ),
    ),
  ];
}

/** Maps values to pixels, between the powers of ten that enclose them. */
function logScale(values: readonly number[], { bottom, top }: Record<'bottom' | 'top', number>) {
  const positive = values.filter((value) => value > 0);
  const least = Math.floor(Math.log10(Math.min(...positive)));
  const most = Math.max(least + 1, Math.ceil(Math.log10(Math.max(...positive))));
  return {
    at: (value: number) =>
      bottom + ((Math.max(Math.log10(value), least) - least) / (most - least)) * (top - bottom),
    ticks: Array.from({ length: most - least + 1 }, (_, index) => 10 ** (least + index)),
  };
}

function drawSeries(
  points: readonly Record<'x' | 'y', number>[],
  { colour, isDashed }: Line,
  { ticks }: HorizontalAxis,
): string {
  const at = points.map(({ x, y }) => `${round(x)},${round(y)}`).join(' ');
  const dots = (ticks === undefined ? points : []).map(
    ({ x, y }) => `<circle cx="${round(x)}" cy="${round(y)}" r="2.5" fill="${colour}"/>`,
  );
  const dashes = isDashed ? ' stroke-dasharray="6 4"' : '';
  return `<polyline fill="none" stroke="${colour}" stroke-width="1.8"${dashes} points="${at}"/>${dots.join('')}`;
}

function label(x: number, y: number, text: string, anchor: 'start' | 'middle' | 'end'): string {
  return `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}">${text}</text>`;
}

function tickName(value: number): string {
  if (value >= 1e6) return `${value / 1e6} M`;
  return value >= 1e3 ? `${value / 1e3} k` : String(Number(value.toPrecision(3)));
}

function round(pixels: number): number {
  return Math.round(pixels * 10) / 10;
}
