import type { LoadFigures } from '../load/load.js';
import type { Contender } from './contenders.js';
import { medianOf, type Row } from './overview.js';

export const plotTitle = 'Operations a second and p99 latency of put and get, by operations in flight';

const width = 860;
const height = 620;
const panel = { width: 340, height: 210, lefts: [62, 492], tops: [78, 358] };

/** Blue, orange and grey stay distinct for readers who cannot tell red from green. */
const colours: Record<Contender['system'], string> = {
  kv: '#1668a8',
  ioredis: '#d95f0e',
  etcd: '#555555',
};

const figures = [
  { name: 'operations a second', of: (rounds: readonly LoadFigures[]) => medianOf(rounds, 'opsPerSecond') },
  { name: 'p99 latency in ms', of: (rounds: readonly LoadFigures[]) => medianOf(rounds, 'p99Us') / 1_000 },
];

/** Draws put on the left and get on the right, with rates above latencies. The white background keeps it readable on a dark page. */
export function drawPlot(rows: readonly Row[], contenders: readonly Contender[]): string {
  const panels = figures.flatMap((_, down) =>
    ['put', 'get'].flatMap((workload, across) => drawPanel(rows, contenders, { workload, down, across })),
  );
  const legend = contenders.map((contender, index) => {
    const left = panel.lefts[0]! + 158 * index;
    const sample = [left, left + 36].map((x) => ({ x, y: 24 }));
    return drawSeries(sample, contender) + label(left + 44, 28, contender.name, 'start');
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="13">`,
    `<title>${plotTitle}</title>`,
    `<rect width="${width}" height="${height}" rx="8" fill="white"/>`,
    ...legend,
    ...panels,
    '</svg>\n',
  ].join('\n');
}

function drawPanel(
  rows: readonly Row[],
  contenders: readonly Contender[],
  { workload, down, across }: { readonly workload: string; readonly down: number; readonly across: number },
): string[] {
  const figure = figures[down]!;
  const [left, top] = [panel.lefts[across]!, panel.tops[down]!];
  const [right, bottom] = [left + panel.width, top + panel.height];
  const own = rows
    .filter(({ load }) => load.workload === workload)
    .sort((a, b) => a.load.inFlight - b.load.inFlight);
  const most = Math.max(2, own.at(-1)!.load.inFlight);
  const xOf = ({ inFlight }: Row['load']): number =>
    left + (panel.width * Math.log(inFlight)) / Math.log(most);
  // Put and get have the same scale, so that they can be compared.
  const all = rows.flatMap(({ cells }) => cells.map(figure.of));
  const y = logScale(all, { bottom, top });
  return [
    `<text x="${left}" y="${top - 14}" font-weight="bold">${workload}: ${figure.name}</text>`,
    ...y.ticks.map((value) => {
      const at = round(y.at(value));
      return `<path d="M${left} ${at}H${right}" stroke="#ddd"/>${label(left - 8, at + 4, tickName(value), 'end')}`;
    }),
    ...own.map(({ load }) => label(xOf(load), bottom + 18, load.inFlight.toLocaleString('en'), 'middle')),
    ...(down === figures.length - 1
      ? [label((left + right) / 2, bottom + 38, 'operations in flight', 'middle')]
      : []),
    ...contenders.map((contender, index) =>
      drawSeries(
        own.map(({ load, cells }) => ({ x: xOf(load), y: y.at(figure.of(cells[index]!)) })),
        contender,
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

/** A system has one colour. Its line is dashed if it answers before a write is synced. */
function drawSeries(points: readonly Record<'x' | 'y', number>[], { system, durability }: Contender): string {
  const colour = colours[system];
  const at = points.map(({ x, y }) => `${round(x)},${round(y)}`).join(' ');
  const dots = points.map(
    ({ x, y }) => `<circle cx="${round(x)}" cy="${round(y)}" r="2.5" fill="${colour}"/>`,
  );
  const dashes = durability === 'always' ? '' : ' stroke-dasharray="6 4"';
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
