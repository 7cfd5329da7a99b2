import type { LocalCluster, LocalNode } from '../src/index.js';

/** A metric without labels, of a node of a cluster that was started with `httpPort`. */
export async function metricOf(cluster: LocalCluster, node: LocalNode, name: string): Promise<number> {
  const url = new URL('/metrics', cluster.consoleUrls[cluster.nodes.indexOf(node)]);
  const text = await (await fetch(url, { headers: { connection: 'close' } })).text();
  const [, value] = new RegExp(`^${name} (.+)$`, 'm').exec(text) ?? [];
  if (value === undefined) throw new Error(`${node.id} has no metric ${name}`);
  return Number(value);
}
