/**
 * Gathers the records that need nothing but a plain put, because the client stores a group of them for far
 * less CPU time than each alone.
 */
import { type ConsistencyLevel, isLockEntry } from '@kv/client';

import type { LockSurvey } from './lock-survey.js';
import type { ImportIo, RecordLine, StoredRecord } from './ports.js';

/**
 * The client has this function under a symbol, because it is no part of its interface. It returns for each
 * record whether it is stored.
 */
type PutInGroups = (
  records: readonly StoredRecord[],
  options: { readonly consistency: 'quorum' | 'all'; readonly timeoutMs: number },
) => Promise<readonly boolean[]>;

interface GroupPorts {
  readonly client: object;
  readonly io: Pick<ImportIo, 'nowMs'>;
  readonly consistency: ConsistencyLevel;
  readonly concurrency: number;
  readonly timeoutMs: number;
  readonly deadlineMs: number;
  readonly ifAbsent?: boolean;
  readonly locks: LockSurvey | undefined;
}

export interface Groups<Write> {
  /** Takes a write into a group, or returns `false` if the write has to go alone. */
  join(write: Write): boolean;
  /** The most writes that should be in flight now. */
  concurrency: number;
}

/**
 * A cluster that has lately stored a group within `quickGroupMs` is kept busy by this many writes. More would
 * mostly lengthen its queues, in which other clients wait too. So it gets half of a higher concurrency.
 */
const quickConcurrency = 512;
const quickGroupMs = 8;
const quickKeptMs = 5_000;

/** This many records fill one group of the client. */
const recordsMax = 128;

/** The cost of a larger record lies in its bytes, so it gains nothing from a group. */
const recordBytesMax = 4_096;

/** @param onEnd Is called for each write that was taken, with the time at which its group began. */
export function createGroups<Write extends { readonly record: RecordLine; readonly bytes: number }>(
  { client, io, consistency, concurrency, timeoutMs, deadlineMs, ifAbsent, locks }: GroupPorts,
  onEnd: (write: Write, isStored: boolean, beganAtMs: number) => void,
): Groups<Write> {
  const putInGroups = (client as Partial<Record<symbol, PutInGroups>>)[Symbol.for('kv.putInGroups')];
  const none = { join: () => false, concurrency };
  if (putInGroups === undefined || locks === undefined || ifAbsent === true) return none;
  if (consistency !== 'quorum' && consistency !== 'all') return none;
  // A record that its group has not stored needs time for an attempt of its own, whose error is the one to
  // report.
  const options = { consistency, timeoutMs: Math.min(timeoutMs, Math.ceil(deadlineMs / 2)) };
  let gathered: Write[] = [];
  let gatheredAtMs = 0;
  let quickAtMs = -Infinity;
  const reduced = Math.max(Math.min(concurrency, quickConcurrency), Math.ceil(concurrency / 2));

  const send = async (): Promise<void> => {
    const writes = gathered;
    const beganAtMs = gatheredAtMs;
    if (writes.length === 0) return;
    gathered = [];
    const records = writes.map(({ record }) => record as StoredRecord);
    const areStored = await putInGroups(records, options);
    const nowMs = io.nowMs();
    if (nowMs - beganAtMs <= quickGroupMs) quickAtMs = nowMs;
    groups.concurrency = nowMs - quickAtMs < quickKeptMs ? reduced : concurrency;
    writes.forEach((write, index) => onEnd(write, areStored[index]!, beganAtMs));
  };

  const join = (write: Write): boolean => {
    const { record, bytes } = write;
    if (record.value === undefined || bytes > recordBytesMax || isLockEntry(record)) return false;
    // An expired record would replace a live value, so the time at which the group began is too old to judge
    // it.
    if (record.expiresAtMs !== undefined && record.expiresAtMs <= io.nowMs()) return false;
    if (gathered.length === 0) gatheredAtMs = io.nowMs();
    if (locks.mayBeLock(record.key, gatheredAtMs)) return false;
    gathered.push(write);
    if (gathered.length === recordsMax) void send();
    // A group that is not full leaves as soon as the reader of the input waits.
    else if (gathered.length === 1) void Promise.resolve().then(send);
    return true;
  };
  const groups = { join, concurrency };
  return groups;
}
