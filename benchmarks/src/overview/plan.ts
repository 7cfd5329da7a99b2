import { defaultLoad, type Load } from '../load/load.js';
import type { OverviewOptions, OverviewPart } from './options.js';

const putAndGet = ['put', 'get'] as const;
const clients = 10;
/** Values above a kilobyte get fewer keys, so that storing them takes only seconds. */
const largeValuesBytesMax = 16 * 2 ** 20;

/** Returns one load for each row of the part's tables. */
export function loadsOf(part: OverviewPart, options: OverviewOptions): Load[] {
  const { keys, durationMs, warmUpMs } = options;
  const base = { ...defaultLoad, keys, durationMs, warmUpMs };
  switch (part) {
    case 'throughput':
      return combine(putAndGet, options.inFlight, (workload, inFlight) => {
        // With more than 256 in flight, etcd answers after hundreds of milliseconds, and in bursts.
        const factor = inFlight > 256 ? 2 : 1;
        return { ...base, workload, inFlight, warmUpMs: factor * warmUpMs, durationMs: factor * durationMs };
      });
    case 'mixes':
      return combine(
        ['read-heavy', 'mixed', 'write-heavy'] as const,
        ['uniform', 'zipf'] as const,
        (workload, keyOrder) => ({ ...base, workload, keyOrder }),
      );
    case 'clients':
      return combine(putAndGet, [clients, 256], (workload, inFlight) => ({
        ...base,
        workload,
        inFlight,
        clients,
      }));
    case 'values':
      return combine(putAndGet, [1_000, 10_000], (workload, valueBytes) => ({
        ...base,
        workload,
        valueBytes,
        inFlight: 64,
        keys: valueBytes <= 1_000 ? keys : Math.min(keys, Math.floor(largeValuesBytesMax / valueBytes)),
        // The previous system may sync for another second after its turn, on the disk that all systems share.
        warmUpMs: workload === 'put' ? 4 * warmUpMs : warmUpMs,
      }));
  }
}

function combine<A, B>(first: readonly A[], second: readonly B[], loadOf: (a: A, b: B) => Load): Load[] {
  return first.flatMap((a) => second.map((b) => loadOf(a, b)));
}
