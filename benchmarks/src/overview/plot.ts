import type { Result } from '../cluster/result.js';
import { drawSeries } from '../report/line-plot.js';
import { createScale, label, round, short } from '../report/svg.js';
import type { Contender } from './contenders.js';
import { medianOf, type Row } from './overview.js';

export const plotTitle = 'Operations a second and p99 latency of put and get, by operations in flight';

const width = 860;
const height = 620;
const panel = { width: 340, height: 210, lefts: [62, 492], tops: [78, 358] };

/** Blue, orange and grey stay distinct for readers who cannot tell red from green. */
const colours: Partial<Record<Contender['system'], string>> = {
  kv: '#1668a8',
  ioredis: '#d95f0e',
  etcd: '#555555',
};

const figures = [
  { name: 'operations a second', of: (rounds: readonly Result[]) => medianOf(rounds, 'opsPerSecond') },
  { name: 'p99 latency in ms', of: (rounds: readonly Result[]) => medianOf(rounds, 'p99Us') / 1_000 },
];

/** Put on the left and get on the right, rates above latencies. The background is white, so that a dark page can show it too. */
export function drawPlot(rows: readonly Row[], contenders: readonly Contender[]): string {
  const panels = figures.flatMap((_, down) =>
    ['put', 'get'].flatMap((workload, across) => drawPanel(rows, contenders, { workload, down, across })),
  );
  const legend = contenders.map((contender, index) => {
    const left = panel.lefts[0]! + 158 * index;
    const sample = [left, left + 36].map((x) => ({ x, y: 24 }));
    return drawSeries(sample, styleOf(contender)) + label(left + 44, 28, contender.name, 'start');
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
  const y = createScale('log', all, [bottom, top]);
  return [
    `<text x="${left}" y="${top - 14}" font-weight="bold">${workload}: ${figure.name}</text>`,
    ...y.ticks.map((value) => {
      const at = round(y.at(value));
      return `<path d="M${left} ${at}H${right}" stroke="#ddd"/>${label(left - 8, at + 4, short(value), 'end')}`;
    }),
    ...own.map(({ load }) => label(xOf(load), bottom + 18, load.inFlight.toLocaleString('en'), 'middle')),
    ...(down === figures.length - 1
      ? [label((left + right) / 2, bottom + 38, 'operations in flight', 'middle')]
      : []),
    ...contenders.map((contender, index) =>
      drawSeries(
        own.map(({ load, cells }) => ({ x: xOf(load), y: y.at(figure.of(cells[index]!)) })),
        styleOf(contender),
      ),
    ),
  ];
}

/** A system has one colour. Its line is dashed where it answers before a write is synced. */
function styleOf({ system, durability }: Contender): { colour: string; isDashed: boolean } {
  return { colour: colours[system]!, isDashed: durability !== 'always' };
}
