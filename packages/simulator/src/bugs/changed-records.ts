import {
  type ApplyOptions,
  type ApplyResult,
  type ApplyResults,
  encodeRecord,
  type LogPosition,
  readRecord,
  readRecords,
  type RecordView,
  type StorageEngine,
} from '@kv/storage';

/** Returns a copy of a record with another version, stamp or expiry time. */
export function rewritten(
  record: RecordView,
  change: Partial<Pick<RecordView, 'version' | 'stamp' | 'expiresAtMs'>>,
): RecordView {
  const { key, value, tombstone, operationId, version, stamp, expiresAtMs } = record;
  return readRecord(
    encodeRecord({ key, value, tombstone, operationId, version, stamp, expiresAtMs, ...change }),
  );
}

type Records = Parameters<StorageEngine['apply']>[0];

export const viewsOf = (records: Records): readonly RecordView[] =>
  records instanceof Uint8Array ? readRecords(records) : records;

/** Makes an engine store a changed copy of each record that arrives. */
export function keepingInstead(change: (record: RecordView) => RecordView) {
  return (engine: StorageEngine): Pick<StorageEngine, 'apply'> => ({
    apply: (records: Records, options?: ApplyOptions) => {
      const changed = viewsOf(records).map(change);
      const isMessage = records instanceof Uint8Array;
      return engine.apply(isMessage ? Buffer.concat(changed.map(({ bytes }) => bytes)) : changed, options);
    },
  });
}

/** Makes an engine claim that it already holds some records, and store only the others. */
export function skipping(isSkipped: (record: RecordView, held: RecordView | undefined) => boolean) {
  return (engine: StorageEngine): Pick<StorageEngine, 'apply'> => ({
    apply: (records: Records, options?: ApplyOptions) => {
      const views = viewsOf(records);
      const skipped = views.map((record) =>
        isSkipped(record, engine.get(record.key, record.keyHash)?.record),
      );
      if (!skipped.includes(true)) return engine.apply(records, options);
      // Apply the records one by one, without `expected`, whose columns fit only the whole batch.
      const results = views.map((record, index): ApplyResult => {
        if (skipped[index] === true) return { kind: 'already', position: nowhere };
        return engine.apply(record.bytes, { ...options, expected: undefined }).at(0)!;
      });
      return resultsOf(results);
    },
  });
}

function resultsOf(results: readonly ApplyResult[]): ApplyResults {
  const positions = results.map((result) => (result.kind === 'refused' ? nowhere : result.position));
  return {
    length: results.length,
    position: Math.max(nowhere, ...positions) as LogPosition,
    kindAt: (index) => results[index]!.kind,
    replacedExpected: () => false,
    promiseAt: () => undefined,
    at: (index) => results.at(index),
    [Symbol.iterator]: () => results[Symbol.iterator](),
  };
}

/** A log position that is always durable, so that nothing waits for it. */
export const nowhere = 0 as LogPosition;
