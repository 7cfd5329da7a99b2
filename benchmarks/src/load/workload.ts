import { getShares, type Load } from './load.js';
import { createUniform } from './random.js';
import { createZipf } from './zipf.js';

/** Draws an endless sequence of operations, which is the same for every system. It allocates nothing, because it shares the measured cores. */
export interface Workload {
  readonly nextIsGet: () => boolean;
  readonly nextKeyIndex: () => number;
}

/** Multiplying by a large prime scatters the hot keys, and gives no two ranks the same key. */
const stride = 15_485_863;

export function createWorkload({
  workload,
  keyOrder,
  keys,
}: Pick<Load, 'workload' | 'keyOrder' | 'keys'>): Workload {
  const getShare: number = getShares[workload];
  const uniform = createUniform(1);
  const nextRank = createZipf(uniform, keys);
  return {
    nextIsGet: () => getShare === 1 || (getShare > 0 && uniform() < getShare),
    nextKeyIndex:
      keyOrder === 'zipf' ? () => (nextRank() * stride) % keys : () => Math.floor(uniform() * keys),
  };
}
