import { useMemo } from 'preact/hooks';

import type { NodeView, StatusView } from '../src/api.js';
import { colorOf, formatBytes, formatCount, formatDuration } from './format.ts';
import type { Cluster } from './use-cluster.ts';

export function NodeTable({ overview, ring }: Cluster) {
  const owned = useMemo(() => {
    const counts = new Map<number, number>();
    for (const owner of ring.owners.flat()) counts.set(owner, (counts.get(owner) ?? 0) + 1);
    return counts;
  }, [ring]);
  // List nodes in trouble first, so that nobody has to search for them among fifty.
  const isWell = (node: NodeView): number => Number(stateOf(node).tone === 'good');
  const nodes = overview.nodes.toSorted(
    (a, b) => isWell(a) - isWell(b) || a.id.localeCompare(b.id, 'en', { numeric: true }),
  );
  return (
    <section class="card">
      <h2>Nodes</h2>
      <div class="scroll nodes" role="region" aria-label="Nodes" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>Node</th>
              <th>State</th>
              <th class="number">Partitions</th>
              <th class="number">Keys</th>
              <th class="number">Tombstones</th>
              <th>Memory</th>
              <th class="number">Disk sync</th>
              <th>Clock</th>
              <th>Up for</th>
              <th>Version</th>
            </tr>
          </thead>
          <tbody>
            {nodes.map((node) => (
              <tr key={node.id}>
                <th scope="row">
                  <NodeName node={node} />
                  <small class="muted">{node.address}</small>
                </th>
                <td class={stateOf(node).tone}>{stateOf(node).text}</td>
                <td class="number">{formatCount(owned.get(node.number) ?? 0)}</td>
                {node.status === undefined ? <td colSpan={7} /> : <Figures {...node} status={node.status} />}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

export function NodeName({ node }: { readonly node: NodeView }) {
  return (
    <span class="name">
      <i class="swatch" style={{ background: fillOf(node) }} />
      {node.id}
    </span>
  );
}

export function isDown({ status, isStarting }: NodeView): boolean {
  return status === undefined && isStarting !== true;
}

export function fillOf(node: NodeView): string {
  return isDown(node) ? 'var(--bad)' : colorOf(node.number);
}

function Figures({ status, activity, disk }: NodeView & { readonly status: StatusView }) {
  const clock = activity?.clock ?? 'ok';
  const { memoryBytes, memoryBytesMax, clockOffsetMs, leadMs } = status;
  const offset =
    Math.abs(clockOffsetMs) < 5
      ? 'in step'
      : `${formatDuration(Math.abs(clockOffsetMs))} ${clockOffsetMs > 0 ? 'ahead' : 'behind'}`;
  return (
    <>
      <td class="number">{formatCount(status.keys)}</td>
      <td class="number">{formatCount(status.tombstones)}</td>
      <td>
        {formatBytes(memoryBytes)} <span class="muted">of {formatBytes(memoryBytesMax)}</span>
        <meter
          aria-label="Memory in use"
          value={memoryBytes / memoryBytesMax}
          low={status.eviction?.isExhausted === false ? 0.99 : 0.85}
          high={0.99}
          optimum={0}
        />
      </td>
      <td class={disk?.isSlow === true ? 'number bad' : 'number'}>
        {disk && (disk.syncMs < 10 ? `${disk.syncMs.toFixed(1)}ms` : formatDuration(disk.syncMs))}
      </td>
      <td class={clock === 'ok' ? '' : 'bad'}>
        {clock === 'ok' ? offset : clock}
        {leadMs > 0 && <small class="muted">time leads by {formatDuration(leadMs)}</small>}
      </td>
      <td>{formatDuration(status.uptimeMs)}</td>
      <td>{status.version}</td>
    </>
  );
}

function stateOf({ status, activity, disk, role, isStarting, partitionsLeft = 0 }: NodeView): {
  readonly tone: string;
  readonly text: string;
} {
  if (isStarting === true) return { tone: 'warn', text: 'joining' };
  if (status === undefined) return { tone: 'bad', text: 'down' };
  if (!status.serving) return { tone: 'bad', text: 'not serving' };
  const slowDisk = disk?.isSlow === true;
  if (status.sick === true) return { tone: 'bad', text: slowDisk ? 'unhealthy: slow disk' : 'unhealthy' };
  if (slowDisk) return { tone: 'bad', text: 'slow disk' };
  const leftMs = status.merging?.leftMs;
  const time = leftMs === undefined ? '' : `, about ${formatDuration(leftMs)} left`;
  if (partitionsLeft > 0)
    return {
      tone: 'warn',
      text: `${role ?? 'merging'}, ${formatCount(partitionsLeft)} partitions to go${time}`,
    };
  if (role !== undefined) return { tone: 'warn', text: role };
  if (status.refused)
    return { tone: 'bad', text: `${formatCount(status.refused.partitions.length)} damaged` };
  const { length } = status.damagedPartitions;
  if (length > 0) return { tone: 'warn', text: `rebuilding ${formatCount(length)}${time}` };
  const refused = activity?.recentlyRefused ?? [];
  return refused.length > 0
    ? { tone: 'warn', text: `overloaded: ${refused.join(', ')}` }
    : { tone: 'good', text: 'serving' };
}
