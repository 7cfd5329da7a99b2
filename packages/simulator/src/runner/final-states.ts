import type { FinalRecord, FinalState } from '@kv/testing/checkers';
import { compareVersions } from '@kv/hlc';
import { headOf } from '@kv/storage';

import { hex, latin1 } from '../disk/record-scan.js';
import { isOfHistory } from '../history/evidence.js';
import { inUse, type Machine } from '../machines/machine.js';
import type { Plan } from '../plan/plan.js';

export interface FinalStates {
  readonly states: readonly FinalState[];
  /** The partitions whose replicas are not equal. */
  readonly differing: readonly number[];
  readonly isEqual: boolean;
}

/** Returns what each owner holds of each partition, or undefined while any node is down. */
export function finalStates(plan: Plan, machines: readonly Machine[]): FinalStates | undefined {
  const states: FinalState[] = [];
  const differing = new Set<number>();
  for (let partition = 0; partition < plan.cluster.partitions; partition += 1) {
    const digests = new Set<string>();
    for (const machine of inUse(machines)) {
      if (machine.engine === undefined) return undefined;
      if (!machine.owns(partition)) continue;
      const records = recordsOf(machine, partition);
      const digest = digestOf(records);
      digests.add(digest);
      const finals = records.map(({ final }) => final).filter(isOfHistory);
      states.push({ partition, replica: machine.member, digest, records: finals });
    }
    if (digests.size > 1) differing.add(partition);
  }
  return { states, differing: [...differing], isEqual: differing.size === 0 };
}

interface HeldRecord {
  readonly final: FinalRecord;
  /** The record's head in hex. It is the same whether or not the value was dropped. */
  readonly head: string;
}

function recordsOf(machine: Machine, partition: number): HeldRecord[] {
  return [...machine.engine!.scanPartition(partition)].map(({ record }) => ({
    final: {
      key: latin1(record.key),
      version: { timestamp: record.version.timestamp, node: record.version.node },
      value: record.tombstone || record.isRemainder ? undefined : latin1(record.value),
      // A ballot renews an expired record as a tombstone of the same version.
      isRemainder: record.isRemainder || (record.isRenewed && record.tombstone),
    },
    head: hex(headOf(record).bytes),
  }));
}

/** Computes a digest from the records themselves, so as not to rely on those of the code under test. */
function digestOf(records: readonly HeldRecord[]): string {
  const sorted = [...records].sort((a, b) =>
    a.final.key === b.final.key
      ? compareVersions(a.final.version as never, b.final.version as never)
      : a.final.key < b.final.key
        ? -1
        : 1,
  );
  return sorted
    .map(({ final: { key, version }, head }) => `${key}:${version.timestamp}@${version.node}:${head}`)
    .join('|');
}
