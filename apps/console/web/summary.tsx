import type { Overview } from '../src/api.js';
import { formatBytes, formatCount, formatDuration } from './format.ts';
import { hitRateOf, sum } from './rates.ts';
import type { Cluster } from './use-cluster.ts';

export function Summary({ overview: { nodes, partitions }, ring, samples }: Cluster) {
  const serving = new Set(nodes.filter(({ status }) => status?.serving).map(({ number }) => number));
  const { withoutQuorum: lost, lackingCopy: short } = partitions;
  const missing = nodes
    .filter(({ number, isStarting }) => !serving.has(number) && isStarting !== true)
    .map(({ id }) => id);
  const starting = nodes.filter(({ isStarting }) => isStarting).map(({ id }) => id);
  const otherwise = starting.length > 0 ? `joining: ${someOf(starting)}` : 'none is missing';
  const rebuilding = sum(
    nodes.map(
      ({ status }) => (status?.damagedPartitions.length ?? 0) - (status?.refused?.partitions.length ?? 0),
    ),
  );
  const repaired = sum(nodes.map(({ activity }) => activity?.repairedRecords ?? 0));
  const passes = sum(nodes.map(({ activity }) => activity?.repairPasses ?? 0));
  return (
    <dl class="summary">
      <Tile
        name="Nodes"
        tone={missing.length > 0 ? 'bad' : ''}
        figure={`${serving.size} of ${nodes.length} serve`}
        note={missing.length > 0 ? `missing: ${someOf(missing)}` : otherwise}
      />
      <Tile
        name="Partitions"
        tone={lost > 0 ? 'bad' : short > 0 ? 'warn' : ''}
        figure={lost > 0 ? `${formatCount(lost)} without quorum` : 'All have a quorum'}
        note={`${formatCount(short)} of ${formatCount(ring.owners.length)} lack a copy`}
      />
      <Tile
        name="Repair"
        tone={rebuilding > 0 ? 'warn' : ''}
        figure={
          rebuilding > 0
            ? `${formatCount(rebuilding)} partitions to rebuild`
            : `${formatCount(repaired)} repaired`
        }
        note={`rounds of comparing: ${formatCount(passes)}`}
      />
      <PurgingTile nodes={nodes} />
      <EvictionTile nodes={nodes} />
      <HitRateTile samples={samples} />
      <OverloadTile nodes={nodes} />
    </dl>
  );
}

function PurgingTile({ nodes }: Pick<Overview, 'nodes'>) {
  const all = nodes.flatMap(({ status }) => status?.purging ?? []);
  const absent = all.flatMap(({ blockers }) => blockers).sort((a, b) => b.durationMs - a.durationMs);
  // A member that holds purging up matters more than those that were left out before it.
  const awaited = absent.filter(({ reason }) => reason !== 'left-out');
  const shown = awaited.length > 0 ? awaited : absent;
  const [longest] = shown;
  const others = new Set(shown.map(({ id }) => id)).size - 1;
  const more = others > 0 ? ` and ${others} more` : '';
  const note =
    longest === undefined
      ? `records purged: ${formatCount(sum(all.map(({ purgedRecords }) => purgedRecords)))}`
      : `${longest.reason === 'left-out' ? 'goes on without' : 'waits for'} ${longest.id} (${longest.reason}, ${formatDuration(longest.durationMs)})${more}`;
  const figure = `${formatBytes(sum(all.map(({ remainderBytes }) => remainderBytes)))} to free`;
  return <Tile name="Purging" tone={longest === undefined ? '' : 'warn'} figure={figure} note={note} />;
}

function EvictionTile({ nodes }: Pick<Overview, 'nodes'>) {
  const all = nodes.flatMap(({ status }) => status?.eviction ?? []);
  if (all.length === 0) return null;
  const isExhausted = all.some((eviction) => eviction.isExhausted);
  const obstacle = all.some((eviction) => eviction.doPrefixesDiffer)
    ? 'the nodes name different prefixes'
    : 'other keys leave the cache no room';
  const prefixes = [...new Set(all.flatMap((eviction) => eviction.prefixes))];
  return (
    <Tile
      name="Eviction"
      tone={isExhausted ? 'warn' : ''}
      figure={`${formatCount(sum(all.map(({ evictedKeys }) => evictedKeys)))} evicted`}
      note={isExhausted ? obstacle : `under ${someOf(prefixes)}`}
    />
  );
}

function HitRateTile({ samples }: Pick<Cluster, 'samples'>) {
  const rate = hitRateOf(samples);
  const figure = rate === undefined ? '–' : `${(100 * rate).toFixed(1)} %`;
  return (
    <Tile
      name="Hit rate"
      tone=""
      figure={figure}
      note={rate === undefined ? 'no recent gets' : 'of recent gets found a value'}
    />
  );
}

function OverloadTile({ nodes }: Pick<Overview, 'nodes'>) {
  const ids = nodes.filter(({ activity }) => activity?.recentlyRefused.length).map(({ id }) => id);
  if (ids.length === 0) return null;
  const kinds = [...new Set(nodes.flatMap(({ activity }) => activity?.recentlyRefused ?? []))];
  const note = `${kinds.join(', ')} refused in the last minute. If that lasts, send less or add nodes.`;
  return <Tile name="Overload" tone="warn" figure={someOf(ids)} note={note} />;
}

function Tile({ name, tone, figure, note }: Readonly<Record<'name' | 'tone' | 'figure' | 'note', string>>) {
  return (
    <div class="card">
      <dt class="muted">{name}</dt>
      <dd class={`figure ${tone}`}>{figure}</dd>
      <dd class="muted">{note}</dd>
    </div>
  );
}

function someOf(ids: readonly string[]): string {
  return ids.length > 2 ? `${ids[0]!} and ${ids.length - 1} more` : ids.join(', ');
}
