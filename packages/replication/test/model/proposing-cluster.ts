/** Three owners that take proposed versions. Member `a` coordinates the proposals, and is the home of all keys. */
import type { Version } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import type { PutRequest } from '../../src/index.js';
import { bytes, type ClusterOptions, createCluster, inTime, type Member, textOf } from './cluster.js';
import { recordAt } from './core-harness.js';

export async function createProposingCluster(options: ClusterOptions = {}) {
  const cluster = await createCluster({ ...options, hasFastPath: true, updates: 'forwarded' });
  const [a, b, c] = cluster.members as [Member, Member, Member];
  // The tests' versions lie in the first 100 ms, so no owner takes them for too far ahead.
  cluster.clock.advance(100);
  const submit = (key: string, reserved: Version, proposal: PutRequest['proposal'] = 'new') =>
    a.coordinator.put({
      key: bytes(key),
      value: bytes('proposed'),
      consistency: 'linearizable',
      wantPrevious: true,
      reserved,
      proposal,
    });
  return {
    ...{ cluster, a, b, c, submit },
    propose: (reserved: Version, proposal?: PutRequest['proposal']) =>
      inTime(cluster, submit('k', reserved, proposal)),
    /** Returns the value that each of the three owners holds. */
    held: (key = 'k') =>
      [a, b, c].map(({ engine }) => {
        const record = engine.peek(bytes(key));
        return record && textOf(record.value);
      }),
  };
}

export async function storeAt(owners: readonly Member[], { bytes: records }: RecordView): Promise<void> {
  for (const { replica } of owners)
    await replica.writeBatch({ records, wantPrevious: Uint8Array.of(0), deadlineMs: 0 });
}

export function newerRecord(key = 'k'): RecordView {
  return recordAt(50, { key, value: 'newer' });
}
