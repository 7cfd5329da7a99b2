/** The text of `/metrics`. The parts of a node count by themselves, and prom-client is given their totals when somebody scrapes. */
import { nextTurn } from '@kv/arguments';
import { type Metric, Registry } from 'prom-client';

import type { Timers } from '../ports.js';
import { type CallTotals, type Durations, latencyBoundsMs } from './call-meter.js';
import {
  callDurations,
  callErrors,
  type Figures,
  metricTable,
  metricTypeOf,
  syncDurations,
  userRefusals,
} from './metric-table.js';

export const metricsContentType = Registry.PROMETHEUS_CONTENT_TYPE;

/** A metric in the form that prom-client's registry takes from a collector. Its own Histogram can only observe one value at a time. */
interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly values: readonly {
    readonly metricName?: string;
    readonly labels: object;
    readonly value: number;
  }[];
}

/** Each step runs in its own turn of the event loop, so that requests never wait for a whole scrape. */
export async function formatMetrics(
  readFigures: () => Promise<Figures>,
  calls: readonly CallTotals[],
  timers: Timers,
): Promise<string> {
  const step = <T>(work: () => T | Promise<T>): Promise<T> => nextTurn(timers).then(work);
  const figures = await step(readFigures);
  const durations = await step(() => durationsOf(calls));
  const texts = [
    await step(() => textOf([durations])),
    await step(() =>
      textOf([errorsOf(calls), refusalsOf(figures), syncsOf(figures), ...familiesOf(figures)]),
    ),
  ];
  return step(() => texts.join('\n'));
}

function textOf(families: readonly Family[]): Promise<string> {
  const registry = new Registry();
  for (const family of families)
    registry.registerMetric({ name: family.name, get: () => family } as unknown as Metric);
  return registry.metrics();
}

function durationsOf(calls: readonly CallTotals[]): Family {
  const values = calls.flatMap((totals) =>
    histogramOf(callDurations.name, totals, { service: totals.service, call: totals.name }),
  );
  return { ...callDurations, values };
}

function syncsOf({ syncs }: Figures): Family {
  return { ...syncDurations, values: histogramOf(syncDurations.name, syncs, {}) };
}

function histogramOf(name: string, { latencies, sumMs }: Durations, labels: object): Family['values'] {
  let count = 0;
  const buckets = Array.from(latencies, (inBucket, index) => {
    count += inBucket;
    return { metricName: `${name}_bucket`, labels: { ...labels, le: bounds[index] }, value: count };
  });
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value: sumMs / 1_000 },
    { metricName: `${name}_count`, labels, value: count },
  ];
}

const bounds = [...latencyBoundsMs.map((boundMs) => boundMs / 1_000), '+Inf'];

function errorsOf(calls: readonly CallTotals[]): Family {
  const values = calls.flatMap(({ service, name: call, errors }) =>
    [...errors].map(([code, value]) => ({ labels: { service, call, code }, value })),
  );
  return { ...callErrors, values };
}

function refusalsOf({ users }: Figures): Family {
  const values = users.flatMap(({ name: user, refusalsByCode }) =>
    [...refusalsByCode].map(([code, value]) => ({ labels: { user, code }, value })),
  );
  return { ...userRefusals, values };
}

function familiesOf(figures: Figures): readonly Family[] {
  return Object.entries(metricTable).map(([name, [help, read, label = '']]) => {
    const figure = read(figures) ?? {};
    const values =
      typeof figure === 'object'
        ? Object.entries(figure).map(([text, value]) => ({ labels: { [label]: text }, value }))
        : [{ labels: {}, value: Number(figure) }];
    return { name, help, type: metricTypeOf(name), values };
  });
}
