import type { Job, Loop, Tally } from './loop.js';
import { type FaultKind, FaultTrial } from './fault-trial.js';

/** Each entry gets its own workloads. */
const kinds: readonly FaultKind[] = ['sync', 'sync-linux', 'names', 'full', 'full-short', 'sync-linux'];

export const faultLoop: Loop = {
  name: 'faults',
  title: 'an error at every sync, a full disk at every write',
  counts: 'states',
  minimum: 10_000,
  jobs: 36,
  secondsMax: 120,
  run: (job) => runFaultJob(job),
};

/** Repeats one workload with the fault at each later operation, until the workload ends before the fault. */
export async function runFaultJob({ seed, index }: Job): Promise<Tally> {
  const kind = kinds[index % kinds.length]!;
  const isFull = kind === 'full' || kind === 'full-short';
  const withUpdates = Math.floor(index / kinds.length) % 2 === 1;
  const tally = { states: 0, 'failed syncs': 0, 'full disks': 0, 'resumed after it': 0 };
  for (let nth = 1; ; nth += 1) {
    const trial = new FaultTrial({ kind, nth, withUpdates, seed: (seed * 65_537 + index) >>> 0 });
    try {
      const struck = await trial.run();
      tally.states += trial.states;
      if (!struck) return tally;
      tally[isFull ? 'full disks' : 'failed syncs'] += 1;
      if (trial.resumed) tally['resumed after it'] += 1;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`${kind}, the ${nth}-th: ${reason}`, { cause: error });
    }
  }
}
