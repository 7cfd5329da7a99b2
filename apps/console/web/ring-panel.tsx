import { useMemo, useState } from 'preact/hooks';

import { formatCount } from './format.ts';
import { fillOf, isDown, NodeName } from './node-table.tsx';
import { innerRadius, outerRadius, pathsByMember, point, turnAt } from './ring-geometry.ts';
import type { Cluster } from './use-cluster.ts';

interface RingProps extends Cluster {
  readonly partition: number;
  readonly onPartition: (partition: number) => void;
}

export function RingPanel(props: RingProps) {
  const {
    overview: { nodes },
    ring,
    partition,
    onPartition,
  } = props;
  const [shown, setShown] = useState('');
  const owners = (ring.owners[partition] ?? []).flatMap((owner) =>
    nodes.filter(({ number }) => number === owner),
  );
  return (
    <section class="card" aria-label="Ring">
      <h2>Ring</h2>
      <div class="ring">
        <Drawing {...props} shown={shown} />
        <div class="stack">
          <label>
            Partitions of
            <select value={shown} onChange={(event) => setShown(event.currentTarget.value)}>
              <option value="">all nodes</option>
              {nodes.map(({ id }) => (
                <option key={id}>{id}</option>
              ))}
            </select>
          </label>
          <label>
            Partition {partition}
            <input
              type="range"
              max={ring.owners.length - 1}
              value={partition}
              onInput={(event) => onPartition(event.currentTarget.valueAsNumber)}
            />
          </label>
          <p class="muted">Its owners, from the outer track in:</p>
          <ol>
            {owners.map((node) => (
              <li key={node.id}>
                <NodeName node={node} /> {isDown(node) && <span class="bad">down</span>}
              </li>
            ))}
          </ol>
        </div>
      </div>
    </section>
  );
}

function Drawing({ overview, ring, partition, onPartition, shown }: RingProps & { readonly shown: string }) {
  const paths = useMemo(() => pathsByMember(ring), [ring]);
  const count = ring.owners.length;
  const turn = (partition + 0.5) / count;
  // These nodes are drawn again and wider, because among many nodes the slices of one are too thin to find.
  const standingOut = overview.nodes.filter((node) => (shown === '' ? isDown(node) : node.id === shown));
  const choose = ({ clientX, clientY, currentTarget }: MouseEvent): void => {
    const { x, y, width, height } = (currentTarget as Element).getBoundingClientRect();
    onPartition(Math.floor(count * turnAt(clientX - x - width / 2, clientY - y - height / 2)));
  };
  return (
    <svg
      viewBox="-108 -108 216 216"
      role="img"
      aria-label={`The replicas of ${count} partitions`}
      onClick={choose}
    >
      {overview.nodes.map((node) => (
        <path
          key={node.id}
          d={paths.get(node.number)}
          fill={shown === '' || shown === node.id ? fillOf(node) : 'var(--line)'}
        />
      ))}
      {standingOut.map((node) => (
        <path
          key={node.id}
          d={paths.get(node.number)}
          fill="none"
          stroke={fillOf(node)}
          stroke-width={Math.min(1, overview.nodes.length / 50)}
        />
      ))}
      <path class="marker" d={`M${point(turn, innerRadius - 4)}L${point(turn, outerRadius + 6)}`} />
      <text class="figure">{formatCount(count)}</text>
      <text y="16" class="muted">
        partitions
      </text>
    </svg>
  );
}
