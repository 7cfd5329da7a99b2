import { kneeOf } from '../cluster/peak.js';
import type { Result } from '../cluster/result.js';
import type { SystemName } from '../peers/system.js';
import { type KeyFigure, type MeasuredFigure, measuredAmong } from './key-figure.js';
import { memoryGrowth } from './memory-growth.js';
import { ratiosByRound, select, type Wanted } from './select.js';

type Figure = KeyFigure<Result>;

/** What a cluster's tables do not show at a glance. Figures that the run did not measure are left out. */
export function keyFiguresOf(results: readonly Result[]): MeasuredFigure[] {
  return measuredAmong(figures, results);
}

const rate = ({ opsPerSecond }: Result): number => opsPerSecond;
const p50 = ({ p50Us }: Result): number => p50Us;

const figures: readonly Figure[] = [
  ...[256, 1024].flatMap((inFlight) => [
    besidePeer('put ÷ ioredis SET', 'ioredis', { part: 'redis', workload: 'put', inFlight }),
    besidePeer('get ÷ ioredis GET', 'ioredis', { part: 'redis', workload: 'get', inFlight }),
  ]),
  ...[64, 1024].map((inFlight) =>
    besidePeer('synced put ÷ etcd put', 'etcd', { part: 'etcd', workload: 'put', inFlight }),
  ),
  ...[false, true].flatMap((busyPolls) => [
    besideRoundTrip('put', 'quorum', busyPolls),
    besideRoundTrip('get', 'quorum', busyPolls),
    besideRoundTrip('put', 'one', busyPolls),
  ]),
  {
    name: 'linearizable put ÷ quorum put, 256 in flight, rate',
    values: (results) =>
      ratiosByRound(
        results,
        { part: 'levels', level: 'linearizable' },
        { part: 'levels', level: 'quorum' },
        rate,
      ),
  },
  ...(['put', 'get'] as const).map((workload): Figure => ({
    name: `p99 ÷ p50 of ${workload} at half of the peak rate`,
    values: (results) =>
      select(results, { part: 'half-of-peak', workload }).map(({ p99Us, p50Us }) => p99Us / p50Us),
  })),
  {
    name: 'longest slice of a node’s own work, ms',
    values: (results) =>
      select(results, { part: 'sustained' }).flatMap(({ turns }) => turns?.longestOwnWorkMs ?? []),
  },
  ...(['server', 'client'] as const).map((whose): Figure => ({
    name: `growth of ${whose} memory in the second half, %`,
    values: (results) =>
      select(results, { part: 'memory' }).flatMap((each) => memoryGrowth(each, whose) ?? []),
  })),
  {
    name: 'goodput at ten times the knee’s load ÷ at the knee, per CPU-second of the nodes',
    values: overload,
  },
];

function besidePeer(
  name: string,
  system: SystemName,
  load: Required<Pick<Wanted, 'part' | 'workload' | 'inFlight'>>,
): Figure {
  const both = { ...load, keyOrder: 'uniform', previous: false } as const;
  return {
    name: `${name}, ${load.inFlight.toLocaleString('en')} in flight, rate`,
    values: (results) => ratiosByRound(results, { ...both, system: 'kv' }, { ...both, system }, rate),
  };
}

function besideRoundTrip(workload: 'put' | 'get', level: 'quorum' | 'one', busyPolls: boolean): Figure {
  const part = 'one-in-flight';
  const ours = { part, system: 'kv', workload, level, busyPolls } as const;
  return {
    name: `a single ${workload} at level ${level}${busyPolls ? ', busy-polling' : ''} ÷ a bare round trip, p50`,
    values: (results) => ratiosByRound(results, ours, { part, system: 'grpc-stream' }, p50),
  };
}

function overload(results: readonly Result[]): number[] {
  const knee = kneeOf(results, 'put')?.inFlight;
  if (knee === undefined) return [];
  const at = (inFlight: number): Wanted => ({ part: 'overload', inFlight });
  return ratiosByRound(results, at(10 * knee), at(knee), perServerCpuSecond);
}

function perServerCpuSecond({ operations, serverCpuSeconds }: Result): number | undefined {
  return serverCpuSeconds === undefined || serverCpuSeconds === 0 ? undefined : operations / serverCpuSeconds;
}
