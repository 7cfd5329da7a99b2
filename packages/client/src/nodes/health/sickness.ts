/** The reasons for which a client takes a node for sick (protocol rule *Node health*). */
import { KvError, type Outcome } from '@kv/errors';

import { contactTimeoutMs } from '../../limits/health.js';

export type Sickness = Pick<KvError, 'message' | 'reason'>;

export const unwell: Sickness = {
  message: 'the node is cut off from its peers, or its disk is slow or hangs',
};
export const silent: Sickness = {
  message: `the node has not answered for ${contactTimeoutMs} ms`,
  reason: 'node-silent',
};
export const unreachable: Sickness = {
  message: 'the node does not answer, and another node cannot reach its machine',
  reason: 'node-silent',
};

/** Makes the error of a call that is taken away from a sick node, or of the event that tells of it. */
export function errorOf({ message, reason }: Sickness, outcome?: Outcome): KvError {
  return new KvError('unavailable', message, { reason, outcome });
}
