import type { NodeVitals, NodeStatus } from '@kv/client';

export interface Finding {
  /** A problem harms requests or data now; a warning may do so later. */
  readonly severity: 'problem' | 'warning';
  readonly what: string;
  readonly advice: string;
}

/** A member that answered. */
export interface Examined {
  readonly status: NodeStatus;
  /** Undefined for a node of an earlier release. */
  readonly vitals: NodeVitals | undefined;
  /** By this machine's clock. */
  readonly askedAtMs: number;
  readonly answeredAtMs: number;
}

/** A member that did not. */
export interface Silent {
  readonly id: string;
  readonly reason: string;
}

export const problem = (what: string, advice: string): Finding => ({ severity: 'problem', what, advice });
export const warning = (what: string, advice: string): Finding => ({ severity: 'warning', what, advice });
