import type { LocalCluster, LocalNode } from '../src/index.js';

/** A metric without labels, of a node of a cluster that was started with `httpPort`. */
export async function metricOf(cluster: LocalCluster, node: LocalNode, name: string): Promise<number> {
  const url = new URL('/metrics', cluster.consoleUrls[cluster.nodes.indexOf(node)]);
  return metricIn(await (await fetch(url, { headers: { connection: 'close' } })).text(), name);
}

/** Finds a metric without labels in the text of `/metrics`. */
export function metricIn(text: string, name: string): number {
  const [, value] = new RegExp(`^${name} (.+)$`, 'm').exec(text) ?? [];
  if (value === undefined) throw new Error(`the node has no metric ${name}`);
  return Number(value);
}
