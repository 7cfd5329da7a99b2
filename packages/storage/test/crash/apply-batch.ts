import type { ErrorCode } from '@kv/errors';
import { encodePromise, readRecord, type StorageEngine } from '../index.js';

import type { AtomicBatch, WrittenKey } from './write-history.js';

/**
 * Applies a batch of records, or a promise, and notes its log position. Returns the error code
 * if it was refused.
 */
export function applyBatch(engine: StorageEngine, batch: AtomicBatch): ErrorCode | undefined {
  const [first] = batch.records;
  if (first?.key.isPromise === true) {
    const refusal = engine.promises.keep(first.key.bytes, readRecord(first.bytes).stamp);
    if (refusal === undefined) batch.position = engine.appended;
    return refusal;
  }
  const results = engine.apply(Buffer.concat(batch.records.map(({ bytes }) => bytes)));
  const last = results.at(-1)!;
  if ([...results].some(({ kind }) => kind !== last.kind))
    throw new Error('half of an atomic batch was stored');
  if (last.kind === 'refused') return last.code;
  if (last.kind !== 'stored') throw new Error(`a write was neither stored nor refused: ${last.kind}`);
  batch.position = last.position;
  return undefined;
}

/** Works like `applyBatch`, but throws if the batch is refused. */
export function storeBatch(engine: StorageEngine, batch: AtomicBatch): void {
  const refusal = applyBatch(engine, batch);
  if (refusal !== undefined) throw new Error(`a write was not stored: ${refusal}`);
}

/** The bytes of the record, or the promise, that the engine has. */
export function heldBytes(
  engine: StorageEngine,
  { bytes, hash, isPromise }: WrittenKey,
): Uint8Array | undefined {
  if (!isPromise) return engine.get(bytes, hash)?.record.bytes;
  const promise = engine.promises.get(bytes, hash);
  return promise && encodePromise(promise);
}
