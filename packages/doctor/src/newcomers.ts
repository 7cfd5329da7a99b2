import type { Cluster, Examined } from './finding.js';

/** A newcomer that answers gets this long to begin to serve. */
const startMsMax = 30_000;

/**
 * Returns the ids of the newcomers that are still starting. A node is added before it listens, and the others find it with their
 * next probe, so for some seconds it looks as if it were down or cut off.
 */
export function startingAmong({ members }: Cluster, nodes: readonly Examined[]): ReadonlySet<string> {
  const isStarting = (id: string): boolean => {
    const own = nodes.find(({ status }) => status.id === id)?.status;
    if (own?.serving === false) return own.uptimeMs < startMsMax;
    // One report is enough, because nodes of 0.17 make none.
    return nodes.some(({ vitals }) => vitals?.membersStarting.includes(id));
  };
  const newcomers = members.filter(({ role }) => role !== undefined && role !== 'leaving');
  return new Set(newcomers.map(({ id }) => id).filter(isStarting));
}
