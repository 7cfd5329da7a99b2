/** The messages of commits, and the intents and statuses that they store. */
import { deepEqual, equal, ok } from 'node:assert/strict';

import { isKvError } from '@kv/errors';
import { CommitRequest, CommitResponse } from '@kv/proto';
import { RequestHeader, UpdateRequest } from '@kv/proto/internal';
import type { TransactionStep } from '@kv/replication';
import {
  encodeIntent,
  isStatusKey,
  readIntent,
  readRecord,
  resolveIntent,
  statusKeyOf,
  transactionOfStatus,
} from '@kv/storage';

import {
  checkCommit,
  checkUpdate,
  fromUpdateRequest,
  keysIn,
  listOf,
  localPrincipal,
  toCommitRequest,
  toUpdateRequest,
} from '../internals.js';
import { edges, mutate, some, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { isCorrupt, reseal, someIntent, someTransaction, someVersion } from './records.js';
import { decodedUnlessRefused, times } from './wire.js';

export const isRefusal = (error: unknown): boolean =>
  isKvError(error) && error.code === 'invalid-argument' && error.outcome === 'not-applied';

/** A commit that a node accepts must keep every check and write of the message, because a lost one would break its atomicity. */
export const commitRequest: Target = {
  cases: 20_000,
  run(random) {
    const request = CommitRequest.create({
      checks: some(random, () => ({
        key: someBytes(random),
        ...random.pick([{ ifAbsent: true }, { ifVersion: someVersion(random) }]),
      })),
      writes: some(random, () => ({
        key: someBytes(random),
        ...random.pick([
          { tombstone: true },
          { keepTtl: true },
          { tombstone: true, keepTtl: true, by: String(random.pick(edges)) },
          { value: someBytes(random), ttlMs: random.pick(edges) },
        ]),
      })),
      operationId: Buffer.from(random.bytes(16)),
      stampAbove: random.pick(times),
    });
    const bytes = mutate(CommitRequest.encode(request).finish(), random);
    const message = decodedUnlessRefused(CommitRequest, bytes);
    const commit = unlessRefused(() => checkCommit(toCommitRequest(bytes, localPrincipal)), isRefusal);
    if (commit === undefined) return false;
    deepEqual(
      commit.keys.flatMap(({ key, write }) =>
        write === undefined ? [] : [[key, write.value, write.isIncrement]],
      ),
      message!.writes.map(({ key, value, tombstone, by }) =>
        by === undefined ? [key, tombstone ? undefined : value, undefined] : [key, Buffer.from(by), true],
      ),
    );
    equal(commit.keys.filter(({ condition }) => condition !== undefined).length, message!.checks.length);
    return true;
  },
};

export const commitResponse: Target = {
  cases: 5_000,
  run(random) {
    const response = CommitResponse.create({
      applied: random.below(2) === 0,
      versions: some(random, () => someVersion(random)),
      sums: some(random, () => String(random.pick(edges))),
      failedKeys: some(random, () => someBytes(random)),
      entries: some(random, () => ({
        key: someBytes(random),
        entry: { value: someBytes(random), version: someVersion(random) },
      })),
      serverTime: random.pick(times),
    });
    return (
      decodedUnlessRefused(CommitResponse, mutate(CommitResponse.encode(response).finish(), random)) !==
      undefined
    );
  },
};

/** A step that a member accepts must be the same step after it is forwarded again. */
export const transactionStep: Target = {
  cases: 10_000,
  run(random) {
    const id = someTransaction(random);
    const value = someBytes(random);
    const update = random.pick<TransactionStep>([
      { kind: 'prepare', id, value, ttlMs: random.pick(edges), condition: someVersion(random) },
      { kind: 'prepare', id, value: Buffer.from(String(random.pick(edges))), ttlMs: 0, isIncrement: true },
      { kind: random.pick(['look', 'confirm'] as const), id },
      { kind: 'decide', id, value },
      { kind: 'close', id },
      { kind: 'settle', id, isCommitted: random.below(2) === 0 },
    ]);
    const header = RequestHeader.create();
    const sent = fromUpdateRequest({ key: someBytes(random), update, receiptId: random.bytes(16) }, header);
    const message = decodedUnlessRefused(UpdateRequest, mutate(UpdateRequest.encode(sent).finish(), random));
    const step = message && unlessRefused(() => checkUpdate(toUpdateRequest(message), 'member'), isRefusal);
    if (step !== undefined) deepEqual(toUpdateRequest(fromUpdateRequest(step, header)).update, step.update);
    return step !== undefined;
  },
};

/** An intent that the reader of records accepts must equal what the encoder makes of it, and resolve to either entry. */
export const intent: Target = {
  cases: 20_000,
  run(random) {
    const bytes = reseal(mutate(someIntent(random), random));
    const record = unlessRefused(() => readRecord(bytes), isCorrupt);
    if (record?.hasIntent !== true) return false;
    const read = readIntent(record);
    deepEqual(Buffer.from(encodeIntent(read)), Buffer.from(record.value));
    for (const entry of ['before', 'after'] as const)
      equal(resolveIntent(record, entry).tombstone, read[entry].value === undefined);
    return true;
  },
};

/** The key of a status must name exactly one transaction. Its list of keys may be damaged, but reading it must end and invent nothing. */
export const status: Target = {
  cases: 10_000,
  run(random) {
    const keys = some(random, () => Buffer.from(random.bytes(random.pick([1, 12, 256, 1_024]))));
    deepEqual(keysIn(listOf(keys)), keys);
    const list = mutate(listOf(keys), random);
    ok(listOf(keysIn(list)).length <= list.length);
    const intact = statusKeyOf(someTransaction(random));
    const start = random.pick([0, intact.length - 20]);
    const key = Buffer.concat([intact.subarray(0, start), mutate(intact.subarray(start), random)]);
    const id = isStatusKey(key) ? transactionOfStatus(key) : undefined;
    if (id === undefined || !Number.isSafeInteger(id.timestamp)) return false;
    deepEqual(statusKeyOf(id), key);
    return true;
  },
};
