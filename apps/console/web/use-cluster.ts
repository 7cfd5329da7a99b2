import { useEffect, useState } from 'preact/hooks';

import type { Overview, Ring } from '../src/api.js';
import { type Sample, sampleBetween } from './rates.ts';
import { noAnswer, request } from './request.ts';

export interface Cluster {
  readonly overview: Overview;
  readonly ring: Ring;
  readonly samples: readonly Sample[];
}

const intervalMs = 1_000;
const historyMs = 300_000;
/** After this time the figures are marked as stale, while the request goes on. The node waits half as long for a silent member. */
const overdueMs = 3_000;

/** Returns the cluster as of the last answer, and the failure if a later request failed. */
export function useCluster(): { readonly cluster?: Cluster | undefined; readonly failure?: string } {
  const [state, setState] = useState<ReturnType<typeof useCluster>>({});
  useEffect(() => {
    let cluster: Cluster | undefined;
    let isAsking = false;
    const look = async (): Promise<void> => {
      // Each poll costs every member two calls, so a hidden tab does not poll.
      if (isAsking || (document.hidden && cluster !== undefined)) return;
      isAsking = true;
      const overdue = setTimeout(() => setState((shown) => ({ failure: noAnswer, ...shown })), overdueMs);
      try {
        cluster = await next(cluster);
        setState({ cluster });
      } catch (error) {
        setState({ cluster, failure: (error as Error).message });
      }
      clearTimeout(overdue);
      isAsking = false;
    };
    void look();
    const timer = setInterval(() => void look(), intervalMs);
    return () => clearInterval(timer);
  }, []);
  return state;
}

async function next(last: Cluster | undefined): Promise<Cluster> {
  const overview = await request<Overview>('overview');
  if (last?.overview.clusterId !== overview.clusterId)
    return { overview, ring: await request<Ring>('ring'), samples: [] };
  const kept = last.samples.filter(({ atMs }) => atMs > overview.nowMs - historyMs && atMs < overview.nowMs);
  const ring = overview.epoch === last.overview.epoch ? last.ring : await request<Ring>('ring');
  return { overview, ring, samples: [...kept, sampleBetween(last.overview, overview)] };
}
