import type { ChangePlan, ClusterDescription } from '@kv/client';

import type { CommandContext } from '../command.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { shown } from '../terminal/format.js';

const lookEveryMs = 250;

/** Prints the progress of a change until it has ended. Interrupting this does not end the change. */
export async function followChange(
  { client, io, err, signal }: CommandContext,
  plan: ChangePlan,
): Promise<ExitCode> {
  const { epoch } = plan;
  let told = '';
  for (;;) {
    const cluster = await client.describe({ signal });
    if (cluster.epoch > epoch || (cluster.epoch === epoch && cluster.isChanging !== true)) {
      const isDone = isAsPlanned(cluster, plan);
      await err.line(
        isDone
          ? 'done'
          : 'the change was aborted, because the new replicas did not answer or had no room; the cluster has the same nodes as before; run kv doctor for details',
      );
      return isDone ? exitCodes.ok : exitCodes.failed;
    }
    const line = changeLineOf(cluster) ?? told;
    if (line !== told) await err.line(line);
    told = line;
    await io.sleep(lookEveryMs, signal);
  }
}

/** Describes the change in one line. Returns undefined if nothing moves and no member has a special role. */
export function changeLineOf({ epoch, isChanging, members }: ClusterDescription): string | undefined {
  const facts = members.flatMap(({ id, role, state, partitionsLeft }) => {
    const words = [role, partitionsLeft && `${partitionsLeft} partitions to merge`].filter(Boolean);
    if (state === 'down' && (isChanging === true || role !== undefined)) words.push('down');
    return words.length === 0 ? [] : `${id} ${words.join(', ')}`;
  });
  if (isChanging === true) facts.unshift('partitions are moving');
  return facts.length === 0 ? undefined : shown(`epoch ${epoch}: ${facts.join('; ')}`);
}

/** A rebalance leaves every share as it was, so only the replica sets show that it took place. */
function isAsPlanned(cluster: ClusterDescription, { moves, spreadAfter }: ChangePlan): boolean {
  const sets = new Set(cluster.partitions.map((owners) => owners.toSorted().join())).size;
  return (
    sets === (spreadAfter?.replicaSets ?? sets) &&
    moves.every(({ id, partitionsAfter }) => shareOf(cluster, id) === partitionsAfter)
  );
}

function shareOf({ members, partitions }: ClusterDescription, id: string): number {
  const number = members.find((member) => member.id === id)?.number ?? 0;
  return partitions.filter((owners) => owners.includes(number)).length;
}
