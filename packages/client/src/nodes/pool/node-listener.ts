import type { Contact } from '../health/member.js';
import type { Sickness } from '../health/sickness.js';

/**
 * The one way by which the pool and its checks reach the parts above them. `api/assemble.ts` connects it to
 * the router, the operations and the watches.
 */
export interface NodeListener {
  /** The client has left its cluster, so nothing known about that cluster may be applied to the next. */
  onClusterLeft(): void;
  /** A newer description of the cluster may name a nearer node. */
  onRingInDoubt(): void;
  /** This node is sick and another one is not, so the calls that wait here should go elsewhere. */
  onSick(contact: Contact, sickness: Sickness): void;
  /** A node with late operations has answered a check that began at this time. */
  onCheckAnswered(contact: Contact, askedAtMs: number): void;
  /**
   * Returns the total time for which this process's event loop has stood still, as each schedule has measured
   * it. That time does not count as the silence of a node.
   */
  loopDelaysMs(nowMs: number): readonly number[];
}
