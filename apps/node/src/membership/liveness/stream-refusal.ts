import { KvError } from '@kv/errors';
import type { ClockFence } from '@kv/hlc';
import type { Health } from '@kv/replication';

interface StreamRefusalPorts {
  readonly clockFence: Pick<ClockFence, 'verdict' | 'lacksVotes'>;
  readonly membership: { isAdmitted(): boolean };
  readonly health: Pick<Health, 'sickness'>;
}

/**
 * Returns why another node should serve a watch or an export, or undefined if this one can.
 * Both name a time, so they need a clock that the peers have confirmed (rules *Marks* and *Images*).
 * On a node that is cut off, both would wait for the other members in vain (rule *Failure detection*).
 */
export function streamRefusal({ clockFence, membership, health }: StreamRefusalPorts): KvError | undefined {
  if (clockFence.lacksVotes())
    return new KvError('unavailable', 'too few nodes have confirmed the time to this node');
  if (clockFence.verdict() !== 'ok')
    return new KvError('unavailable', "this node's clock jumped, or disagrees with the other nodes' clocks");
  if (!membership.isAdmitted()) return new KvError('unavailable', 'this node has not heard its peers yet');
  if (health.sickness === 'cut-off') return new KvError('unavailable', 'this node is cut off from its peers');
  return undefined;
}
