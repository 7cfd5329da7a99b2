import { changeFindings } from './change-findings.js';
import { clusterFindings } from './cluster-findings.js';
import type { Cluster, Examined, Finding, Silent } from './finding.js';
import { homeFindings } from './home-findings.js';
import { memberFindings } from './member-findings.js';
import { overfilledAmong } from './memory-findings.js';
import { startingAmong } from './newcomers.js';
import { nodeFindings } from './node-findings.js';
import { placementFindings } from './placement-findings.js';
import { quotaFindings } from './quota-findings.js';

/** These take tens of milliseconds in a large cluster, and a node computes its findings every second while a console is open. */
const placementsByCluster = new WeakMap<Cluster, readonly Finding[]>();

/** Returns the problems before the warnings. Each member is either among `nodes` or `silent`. */
export function findingsOf(
  cluster: Cluster,
  nodes: readonly Examined[],
  silent: readonly Silent[],
): Finding[] {
  if (!placementsByCluster.has(cluster)) placementsByCluster.set(cluster, [...placementFindings(cluster)]);
  const overfilled = overfilledAmong(cluster, nodes);
  const starting = startingAmong(cluster, nodes);
  const settled = nodes.filter(({ status }) => !starting.has(status.id));
  return [
    ...memberFindings(cluster, nodes, silent),
    ...changeFindings(cluster, nodes),
    ...clusterFindings(settled),
    ...placementsByCluster.get(cluster)!,
    ...homeFindings(cluster, nodes),
    ...settled.flatMap((node) => [...nodeFindings(node, overfilled)]),
    ...quotaFindings(nodes),
  ].sort((a, b) => a.severity.localeCompare(b.severity));
}
