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

/** The same mutation under another version or stamp, or with another time of expiry. */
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

const viewsOf = (records: Records): readonly RecordView[] =>
  records instanceof Uint8Array ? readRecords(records) : records;

/** An engine that keeps something else of each record than what arrived. */
export function keepingInstead(change: (record: RecordView) => RecordView) {
  return (engine: StorageEngine): Pick<StorageEngine, 'apply'> => ({
    apply: (records: Records, options?: ApplyOptions) => {
      const changed = viewsOf(records).map(change);
      const isMessage = records instanceof Uint8Array;
      return engine.apply(isMessage ? Buffer.concat(changed.map(({ bytes }) => bytes)) : changed, options);
    },
  });
}

/** An engine that says of some records that it holds them already, and takes only the others. */
export function skipping(isSkipped: (record: RecordView, held: RecordView | undefined) => boolean) {
  return (engine: StorageEngine): Pick<StorageEngine, 'apply'> => ({
    apply: (records: Records, options?: ApplyOptions) => {
      const views = viewsOf(records);
      const skipped = views.map((record) =>
        isSkipped(record, engine.get(record.key, record.keyHash)?.record),
      );
      if (!skipped.includes(true)) return engine.apply(records, options);
      // Each by itself: the columns of what is expected fit all of them only.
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

/** Where nothing is waited for. */
export const nowhere = 0 as LogPosition;
