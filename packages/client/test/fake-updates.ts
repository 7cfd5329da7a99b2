import { addToCounter, parseCounter } from '@kv/arguments';
import { packEntries, unpackKeys } from '@kv/proto';
import type {
  AtomicReadRequest,
  AtomicReadResponse,
  CommitRequest,
  CommitResponse,
  DeleteIfRequest,
  Entry,
  IncrementRequest,
  IncrementResponse,
  PutIfRequest,
  PutIfResponse,
  TouchRequest,
  TouchResponse,
  Version,
} from '@kv/proto';

/** The one map of a fake cluster. */
export interface FakeEntries {
  /** Undefined if the key is absent or has expired. */
  entryOf(key: Buffer): Entry | undefined;
  /** Without a value it deletes. @returns the new version, which lies above the key's last one and above `stampAbove` */
  store(
    key: Buffer,
    entry: { value: Uint8Array | undefined; expiresAtMs: number; stampAbove: number },
  ): Version;
  expiryAfter(ttlMs: number): number;
  serverTime(): number;
}

/** Answers updates as a node does. */
export function fakeUpdates(entries: FakeEntries) {
  function writeIf(request: DeleteIfRequest & Partial<PutIfRequest>): PutIfResponse {
    const { key, value, ttlMs = 0, ifAbsent = false, ifVersion, keepTtl = false, stampAbove } = request;
    const found = entries.entryOf(key);
    const serverTime = entries.serverTime();
    const holds = ifAbsent ? found === undefined : found?.version!.timestamp === ifVersion!.timestamp;
    if (!holds) return { applied: false, version: undefined, found, serverTime };
    const expiresAtMs = keepTtl ? found!.expiresAtMs : entries.expiryAfter(ttlMs);
    const version = entries.store(key, { value, expiresAtMs, stampAbove });
    return { applied: true, version, found: request.omitPrevious ? undefined : found, serverTime };
  }

  function increment({ key, by, ttlMs, stampAbove }: IncrementRequest): IncrementResponse {
    const found = entries.entryOf(key);
    const value = addToCounter(found?.value, parseCounter(Buffer.from(by))!);
    const expiresAtMs = found?.expiresAtMs ?? entries.expiryAfter(ttlMs);
    const version = entries.store(key, { value, expiresAtMs, stampAbove });
    return { sum: Buffer.from(value).toString(), version, expiresAtMs, serverTime: entries.serverTime() };
  }

  function touch({ key, ttlMs, stampAbove = 0 }: TouchRequest): TouchResponse {
    const value = entries.entryOf(key)?.value;
    const version =
      value && entries.store(key, { value, expiresAtMs: entries.expiryAfter(ttlMs), stampAbove });
    return { found: value !== undefined, version, serverTime: entries.serverTime() };
  }

  function commit({ checks, writes, stampAbove, wantsEntries }: CommitRequest): CommitResponse {
    const failedKeys = checks
      .filter(({ key, ifVersion }) => entries.entryOf(key)?.version!.timestamp !== ifVersion?.timestamp)
      .map(({ key }) => key);
    const versions = (failedKeys.length > 0 ? [] : writes).map(({ key, value, tombstone, ttlMs }) =>
      entries.store(key, {
        value: tombstone ? undefined : value,
        expiresAtMs: entries.expiryAfter(ttlMs),
        stampAbove,
      }),
    );
    const told = wantsEntries === true && failedKeys.length > 0 ? checks : [];
    return {
      applied: failedKeys.length === 0,
      versions,
      sums: [],
      failedKeys,
      entries: told.map(({ key }) => ({ key, entry: entries.entryOf(key) })),
      serverTime: entries.serverTime(),
    };
  }

  function atomicRead({ keys }: AtomicReadRequest): AtomicReadResponse {
    const found = unpackKeys(keys, Infinity).map(({ key }) => {
      const {
        value,
        version = { timestamp: 0, node: 0 },
        expiresAtMs = 0,
      } = entries.entryOf(Buffer.from(key)) ?? {};
      return { value, valueBytes: value?.length, version, expiresAtMs };
    });
    return { entries: packEntries(found), serverTime: entries.serverTime() };
  }

  return { atomicRead, hold: () => ({}), putIf: writeIf, deleteIf: writeIf, increment, touch, commit };
}
