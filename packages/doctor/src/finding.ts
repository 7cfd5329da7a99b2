import type { ClusterDescription, ClusterMember, NodeStatus, NodeVitals } from '@kv/proto';

export type Member = Omit<ClusterMember, 'state'>;

/** The part of a cluster's description that the findings need. */
export interface Cluster extends Omit<ClusterDescription, 'epoch' | 'clusterId' | 'keyHash' | 'members'> {
  readonly members: readonly Member[];
}

export interface Finding {
  /** A problem harms requests or data now; a warning may do so later. */
  readonly severity: 'problem' | 'warning';
  readonly what: string;
  readonly advice: string;
  /** The advice for programs, where it has such a form. Take the first remedy that is possible. */
  readonly remedies?: readonly Remedy[];
}

export type Remedy =
  /** Start the member again with its directory, or with an empty one if its disk is lost. */
  | { readonly action: 'start'; readonly id: string }
  /** Run `kv node remove`, or `kv node replace` with a new machine. */
  | { readonly action: 'remove' | 'replace'; readonly id: string }
  /** Restart the member with a higher memory limit. */
  | { readonly action: 'add-memory'; readonly id: string }
  /** Start a further node, run `kv recover`, or let the cluster mend itself. */
  | { readonly action: 'add-node' | 'recover' | 'wait' };

/** A member that answered. */
export interface Examined {
  readonly address: string;
  readonly status: NodeStatus;
  /** The console may have a node's status without its vitals. */
  readonly vitals: NodeVitals | undefined;
  /** When the status was requested and when it arrived, by this machine's clock. */
  readonly askedAtMs: number;
  readonly answeredAtMs: number;
}

/** A member that did not answer. */
export interface Silent {
  readonly id: string;
  readonly reason: string;
}

function findingOf(severity: Finding['severity']) {
  return (what: string, advice: string, remedies?: readonly Remedy[]): Finding => ({
    severity,
    what,
    advice,
    ...(remedies && { remedies }),
  });
}

export const problem = findingOf('problem');
export const warning = findingOf('warning');
