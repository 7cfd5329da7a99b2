import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';

import { formatCompact } from './format.ts';
import type { Sample } from './rates.ts';

export type Line = readonly [name: Exclude<keyof Sample, 'atMs'>, color: string];

interface ChartProps {
  readonly title: string;
  readonly lines: readonly Line[];
  readonly samples: readonly Sample[];
}

const height = 160;

/** A line chart whose legend shows the latest values, or those under the pointer. */
export function Chart({ title, lines, samples }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot | undefined>(undefined);
  const [pointed, setPointed] = useState(-1);
  useEffect(() => {
    const element = box.current!;
    const hooks = { setCursor: [({ cursor }: uPlot) => setPointed(cursor.idx ?? -1)] };
    const made = new uPlot(
      { ...optionsOf(lines), width: element.clientWidth, height, hooks },
      undefined,
      element,
    );
    const observer = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    setPlot(made);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, [lines]);
  useEffect(() => {
    plot?.setData([
      samples.map(({ atMs }) => atMs / 1_000),
      ...lines.map(([name]) => samples.map((sample) => sample[name])),
    ]);
  }, [plot, lines, samples]);
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <ul class="legend">
        {lines.map(([name, color]) => {
          const value = samples.at(pointed)?.[name] ?? null;
          return (
            <li key={name}>
              <i class="swatch" style={{ background: color }} />
              {name} <b>{value === null ? '–' : formatCompact(value)}</b>
            </li>
          );
        })}
      </ul>
      <div class="plot" ref={box} aria-hidden="true" />
    </section>
  );
}

function optionsOf(lines: readonly Line[]): Omit<uPlot.Options, 'width' | 'height'> {
  const axis = {
    stroke: ({ root }: uPlot) => getComputedStyle(root).color,
    grid: { stroke: '#8883', width: 1 },
    ticks: { show: false },
  };
  return {
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    padding: [8, 28, 0, 0],
    scales: {
      x: { range: ({ data: [times] }) => spanOf(times) },
      y: { range: (_, __, most) => [0, most * 1.1 || 1] },
    },
    axes: [
      {
        ...axis,
        size: 26,
        space: 80,
        values: ({ data }, times) =>
          times.map((time) =>
            data[0].length === 0 ? '' : new Date(time * 1_000).toTimeString().slice(0, 8),
          ),
      },
      { ...axis, size: 44, values: (_, values) => values.map(formatCompact) },
    ],
    series: [
      {},
      ...lines.map(([label, stroke]) => ({
        label,
        stroke,
        width: 2,
        points: { show: true, size: 3, fill: stroke },
      })),
    ],
  };
}

/** Spans at least half a minute, because uPlot would spread a single sample over years. */
function spanOf(times: ArrayLike<number>): [number, number] {
  const last = times[times.length - 1] ?? 0;
  return [Math.min(times[0] ?? 0, last - 30), last];
}
