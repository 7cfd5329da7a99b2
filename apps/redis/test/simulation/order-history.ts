/**
 * Judges one round of pipelined commands. The checker of serial orders knows no connections. So each command writes a marker, which is a
 * key that exists only in the history, and the next command of its connection reads that marker.
 *
 * Each string has one writer, so the numbers of its writes are its versions. Only a write that ends `UNKNOWN` has no such place.
 */
import {
  checkSerialOrder,
  type SerialOperation,
  type SerialRead,
  type SerialWrite,
} from '@kv/testing/checkers';

import { publishOrderMs } from '../../src/limits.js';

/** One command, or one transaction. */
export interface Call {
  readonly id: number;
  readonly name: string;
  readonly verb: string;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly outcome: SerialOperation['outcome'];
  /** The call sets these keys to its `id`. */
  readonly sets: readonly string[];
  readonly deletes: readonly string[];
  /** What the reply shows of each key: the `id` that it holds, or only whether it exists. */
  readonly found: ReadonlyMap<string, number | boolean>;
  /** The reply of INCR. */
  readonly sum: number | undefined;
}

export interface Round {
  readonly beganMs: number;
  /** The calls of each connection, in their order. */
  readonly connections: readonly (readonly Call[])[];
  /** When a subscriber got the message of a PUBLISH. */
  readonly heardMsById: ReadonlyMap<number, number>;
  /** After a failed commit, DEL deletes its keys one by one. */
  readonly isDeleteAtomic: boolean;
}

/** Returns a sentence for each broken promise. */
export function checkRound(round: Round): string[] {
  const calls = round.connections.flat();
  const history = round.connections.flatMap((connection) => historyOf(connection, calls, round));
  return [...checkSums(calls), ...checkSerialOrder(history, { toleranceMs: 0 })];
}

function historyOf(connection: readonly Call[], calls: readonly Call[], round: Round): SerialOperation[] {
  const history: SerialOperation[] = [];
  let markers: SerialRead[] = [];
  // A message may arrive before an earlier PUBLISH is acknowledged, so it follows only the commands on keys.
  let markersOfKeys: SerialRead[] = [];
  for (const call of connection) {
    const operations = operationsOf(call, calls, round);
    // A read does not wait for an earlier PUBLISH.
    const onlyReads = ['GET', 'MGET', 'EXISTS'].includes(call.verb);
    for (const operation of operations) history.push(behind(onlyReads ? markersOfKeys : markers, operation));
    for (const delivery of deliveryOf(call, round)) history.push(behind(markersOfKeys, delivery));
    if (call.outcome !== 'ok' || operations.length === 0) continue;
    const own = operations.map(({ name }) => readOf(name, 1));
    markers = onlyReads ? [...markers, ...own] : own;
    if (call.verb !== 'PUBLISH') markersOfKeys = own;
  }
  return history;
}

/** Makes the operation read these markers, and write its own. */
function behind(markers: readonly SerialRead[], operation: SerialOperation): SerialOperation {
  const { name, reads, writes } = operation;
  return { ...operation, reads: [...reads, ...markers], writes: [...writes, writeOf(name, 1)] };
}

/** Returns the parts of a call that must each take effect at one instant, before the later commands of its connection. */
function operationsOf(call: Call, calls: readonly Call[], round: Round): SerialOperation[] {
  const { id, name, verb, beganMs, outcome, sum } = call;
  const endedMs = outcome === 'unknown' ? Infinity : call.endedMs;
  const base = { name, kind: 'atomic', beganMs, endedMs, outcome, reads: [], writes: [] } as const;
  if (verb === 'PUBLISH') {
    // Its instant is its acknowledgement. The wait counts from the start of the round, because all of its messages may wait together.
    return endedMs - round.beganMs < publishOrderMs ? [{ ...base, beganMs: endedMs }] : [];
  }
  const version = outcome === 'ok' ? versionOf(id) : undefined;
  const deletes = call.deletes.map((key) => ({ key, value: undefined, ttlMs: 0, version }));
  if (verb === 'DEL' && !round.isDeleteAtomic)
    return deletes.map((write) => ({ ...base, name: `${write.key} of ${name}`, writes: [write] }));
  const sets = call.sets.map((key) => ({ ...writeOf(placeOf(key, call), id), version }));
  const increments = sum === undefined ? [] : [writeOf('the counter', sum)];
  const reads = [...call.found].flatMap(([key, found]) => readsOf(key, found, calls));
  return [{ ...base, reads, writes: [...sets, ...deletes, ...increments] }];
}

/** The earlier commands of a connection must have taken effect when a subscriber gets its message. */
function deliveryOf({ id, name, beganMs }: Call, { heardMsById }: Round): SerialOperation[] {
  const endedMs = heardMsById.get(id);
  if (endedMs === undefined) return [];
  return [
    {
      name: `the delivery of ${name}`,
      kind: 'atomic',
      beganMs,
      endedMs,
      outcome: 'ok',
      reads: [],
      writes: [],
    },
  ];
}

/** That a key exists names a write only if no other write may have set it. */
function readsOf(key: string, found: number | boolean, calls: readonly Call[]): SerialRead[] {
  if (found === false) return [{ key, entry: undefined }];
  const [writer, other] = calls.filter(
    ({ id, sets, outcome }) =>
      sets.includes(key) && (found === true ? outcome !== 'not-applied' : id === found),
  );
  if (writer === undefined) return [readOf(key, found === true ? 0 : found)];
  return other === undefined ? [readOf(placeOf(key, writer), writer.id)] : [];
}

/** A write that ends `UNKNOWN` may land after later ones, so the history gives it a key of its own. */
function placeOf(key: string, { id, outcome }: Call): string {
  return outcome === 'unknown' ? `${key} as set by ${id}` : key;
}

function checkSums(calls: readonly Call[]): string[] {
  const sums = calls.flatMap(({ sum }) => sum ?? []);
  const possible = calls.filter(({ verb, outcome }) => verb === 'INCR' && outcome !== 'not-applied').length;
  const isRight = new Set(sums).size === sums.length && sums.every((sum) => sum <= possible);
  return isRight ? [] : [`${possible} possible increments give the sums ${sums.join(', ')}`];
}

function writeOf(key: string, number: number): SerialWrite {
  return { key, value: String(number), ttlMs: 0, version: versionOf(number) };
}

function readOf(key: string, number: number): SerialRead {
  return { key, entry: { value: String(number), version: versionOf(number) } };
}

export function versionOf(timestamp: number) {
  return { timestamp, node: 0 };
}
