import { formatBytes } from './format.js';
import { type Cluster, type Examined, type Finding, problem, type Remedy, warning } from './finding.js';

/** Reports what keeps a change of members from ending. Several nodes may name the same obstacle, which is reported once. */
export function* changeFindings({ members }: Cluster, nodes: readonly Examined[]): Generator<Finding> {
  const obstacles = nodes.flatMap(({ status }) => status.changeObstacles ?? []);
  const newcomers = members
    .filter(({ role }) => role !== undefined && role !== 'leaving')
    .map(({ id }) => id);
  const remediesFor = (id: string): Remedy[] =>
    newcomers.includes(id)
      ? [
          { action: 'add-memory', id },
          { action: 'remove', id },
        ]
      : [{ action: 'add-memory', id }];
  const shortages = new Map(obstacles.flatMap(({ shortages }) => shortages).map((each) => [each.id, each]));
  for (const { id, bytesNeeded, bytesMax } of shortages.values()) {
    yield problem(
      `${id} cannot hold its partitions: it needs about ${formatBytes(bytesNeeded)} of memory, and its limit is ${formatBytes(bytesMax)}`,
      'The change waits. Restart the node with a higher --memory-limit or a lower --weight.',
      remediesFor(id),
    );
  }
  for (const id of new Set(obstacles.flatMap(({ filledUp }) => filledUp))) {
    if (shortages.has(id)) continue;
    yield problem(
      `${id} ran out of memory or disk while it received partitions`,
      'The change cannot end. Restart the node with a higher --memory-limit, or give it a larger disk.',
      remediesFor(id),
    );
  }
  const attempts = Math.max(0, ...obstacles.map(({ attemptsGivenUp }) => attemptsGivenUp));
  if (attempts === 0) return;
  yield (attempts > 1 ? problem : warning)(
    `the change that adds ${newcomers.join(', ')} was aborted ${attempts === 1 ? 'once' : `${attempts} times in a row`}`,
    'It is retried automatically. The logs of the new replicas say why they do not finish. To cancel the change, run `kv node remove` on the new node.',
  );
}
