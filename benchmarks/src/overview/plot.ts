import { colours, drawPanels } from '../harness/plot.js';
import type { LoadFigures } from '../load/load.js';
import type { Contender } from './contenders.js';
import { medianOf, type Row } from './overview.js';

export const plotTitle = 'Operations a second and p99 latency of put and get, by operations in flight';

const colourOf: Record<Contender['system'], string> = {
  kv: colours.blue,
  'kv-quorum': colours.lightBlue,
  ioredis: colours.orange,
  etcd: colours.grey,
  floor: colours.grey,
};

const figures = [
  { name: 'operations a second', of: (rounds: readonly LoadFigures[]) => medianOf(rounds, 'opsPerSecond') },
  { name: 'p99 latency in ms', of: (rounds: readonly LoadFigures[]) => medianOf(rounds, 'p99Us') / 1_000 },
];

/** Draws put on the left and get on the right, with rates above latencies. A line is dashed if its system answers before a write is synced. */
export function drawPlot(rows: readonly Row[], contenders: readonly Contender[]): string {
  const lines = contenders.map(({ name, system, durability }) => ({
    name,
    colour: colourOf[system],
    isDashed: durability !== 'always',
  }));
  const panels = figures.map((figure) =>
    ['put', 'get'].map((workload) => {
      const own = rows
        .filter(({ load }) => load.workload === workload)
        .sort((a, b) => a.load.inFlight - b.load.inFlight);
      return {
        title: `${workload}: ${figure.name}`,
        places: own.map(({ load }) => load.inFlight),
        values: contenders.map((_, index) => own.map(({ cells }) => figure.of(cells[index]!))),
      };
    }),
  );
  return drawPanels(plotTitle, lines, panels);
}
