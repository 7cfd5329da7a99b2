/**
 * The way by which `@kv/cli-core` stores the records of an import. It neither checks nor copies its
 * arguments, and passes quotas where the user may. So it is no method of the client, but a hidden property
 * under a symbol, and may change with any release.
 */
import { asBuffer } from '../../arguments/encoding.js';
import { groupBytesMax, groupPutsMax } from '../../limits/load.js';
import type { Router } from '../../nodes/routing/router.js';
import type { Attempts } from '../../operations/attempts.js';
import { GroupedPut, PutGroup } from '../../operations/kinds/put-group.js';
import { type ConsistencyLevel, levelMessageOf } from '../../options.js';

interface GroupRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly expiresAtMs: number | undefined;
}

interface GroupOptions {
  readonly consistency: Extract<ConsistencyLevel, 'quorum' | 'all'>;
  readonly timeoutMs: number;
}

export function offerGroups(client: object, attempts: Attempts): void {
  Object.defineProperty(client, Symbol.for('kv.putInGroups'), {
    value: (records: readonly GroupRecord[], options: GroupOptions) =>
      putInGroups(records, options, attempts),
  });
}

/**
 * Stores small records of different keys, and returns for each whether it was acknowledged. It never rejects.
 */
async function putInGroups(
  records: readonly GroupRecord[],
  { consistency, timeoutMs }: GroupOptions,
  attempts: Attempts,
): Promise<boolean[]> {
  const puts = records.map(
    ({ key, value, expiresAtMs }) => new GroupedPut(asBuffer(key), asBuffer(value), expiresAtMs),
  );
  const bounds = { timeoutMs, signal: undefined };
  const level = levelMessageOf(consistency);
  const run = (group: readonly GroupedPut[]): Promise<unknown> =>
    new Promise((end) => attempts.begin(new PutGroup(group, bounds, level), { resolve: end, reject: end }));
  await Promise.all(groupsOf(puts, attempts.ports.router).map(run));
  return puts.map(({ isStored }) => isStored);
}

/**
 * The keys of a group have the same owners, or its coordinator would have to send one more copy of each
 * record.
 */
function groupsOf(puts: readonly GroupedPut[], router: Pick<Router, 'replicaSetOf'>): GroupedPut[][] {
  const groups: GroupedPut[][] = [];
  const filling = new Map<object | undefined, { readonly puts: GroupedPut[]; bytes: number }>();
  for (const put of puts) {
    const replicaSet = router.replicaSetOf(put.key);
    let group = filling.get(replicaSet);
    if (
      group === undefined ||
      group.puts.length === groupPutsMax ||
      group.bytes + put.bytes > groupBytesMax
    ) {
      group = { puts: [], bytes: 0 };
      filling.set(replicaSet, group);
      groups.push(group.puts);
    }
    group.puts.push(put);
    group.bytes += put.bytes;
  }
  return groups;
}
