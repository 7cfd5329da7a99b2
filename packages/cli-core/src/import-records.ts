import { setMaxListeners } from 'node:events';

import { type ConsistencyLevel, isLockEntry } from '@kv/client';
import { hasCode, isKvError, KvError } from '@kv/errors';
import { hashKey } from '@kv/storage';

import { EvictionWait } from './eviction-wait.js';
import { createInFlight, type Flight } from './in-flight.js';
import type { LockSurvey } from './lock-survey.js';
import { MemoryBudget } from './memory-budget.js';
import type { ImportClient, ImportIo, RecordLine } from './ports.js';
import { createGroups } from './record-groups.js';

export interface ImportCounts {
  imported: number;
  /** Records that the cluster refused, or did not store before their deadline. */
  failed: number;
  /** Records that have expired, are locks, or would replace a lock. With `ifAbsent`, deletes are skipped too. */
  skipped: number;
  /** Records that `ifAbsent` did not store, because their key exists. */
  present?: number;
}

export function finishedRecords({ imported, failed, skipped, present = 0 }: ImportCounts): number {
  return imported + failed + skipped + present;
}

export function textOfCounts(counts: object): string {
  return Object.entries(counts)
    .map(([name, count]) => `${name} ${count as number}`)
    .join(', ');
}

/** Adds the counts that only some options show. */
export function countsFor<Counts extends ImportCounts>(
  counts: Counts,
  { ifAbsent, prefix }: { readonly ifAbsent?: boolean; readonly prefix: Uint8Array | undefined },
): Counts & { present?: number; excluded?: number } {
  return { ...counts, ...(ifAbsent === true && { present: 0 }), ...(prefix && { excluded: 0 }) };
}

/** Stores a record. If it returns a promise, the next record must wait for that. */
export type StoreRecord<Place> = (record: RecordLine, place: Place) => Promise<void> | undefined;

/** A `Place` says where a record comes from, such as the number of its line. */
export interface ImportPorts<Place> extends WritePorts {
  readonly nameOf: (place: Place) => string;
  readonly onHeld: (place: Place) => Promise<void>;
  readonly onFailed: (error: unknown, place: Place) => Promise<void>;
}

interface WritePorts {
  /** The client is closed when the signal aborts. */
  readonly client: ImportClient;
  readonly io: Pick<ImportIo, 'nowMs' | 'sleep'>;
  readonly signal: AbortSignal;
  readonly concurrency: number;
  /** The time allowed for one record, retries included. */
  readonly deadlineMs: number;
  /** The timeout of one call to the cluster. */
  readonly timeoutMs: number;
  readonly consistency: ConsistencyLevel;
  /** Stores a record only if its key does not exist, and deletes nothing. */
  readonly ifAbsent?: boolean;
  /** Without a survey, each key is read before it is written. */
  readonly locks: LockSurvey | undefined;
}

/**
 * This is a class, because V8 would allocate a literal in the old generation once it has seen many of them in
 * flight.
 */
class Write<Place> implements Flight {
  readonly hash: number;
  readonly bytes: number;

  constructor(
    readonly record: RecordLine,
    readonly place: Place,
  ) {
    this.hash = hashKey(record.key) | 0;
    this.bytes = record.key.length + (record.value?.length ?? 0);
  }
}

/** `held` means that the record was skipped, because its key is a lock that somebody holds. */
type Outcome = 'imported' | 'skipped' | 'held' | 'present';

const pauseMsFirst = 50;
const pauseMsMax = 2_000;

/** The whole import stands still while a record waits for eviction, so that record is tried more often. */
const pauseForRoomMsMax = 400;

/**
 * Stores every record that `read` hands over, even if others fail. Rejects if `read` does, if the cluster is unreachable, or with the
 * signal's reason. It updates `counts` as it goes.
 */
export async function importRecords<Place>(
  read: (store: StoreRecord<Place>) => Promise<void>,
  counts: ImportCounts,
  ports: ImportPorts<Place>,
): Promise<void> {
  const { client, io, signal } = ports;
  const eviction = new EvictionWait<RecordLine>(ports);
  const budget = new MemoryBudget(ports);
  const cluster: Cluster = { answers: 0, isAway: false, eviction, budget };
  const end = (write: Write<Place>): void => {
    budget.end(write.record);
    inFlight.end(write);
  };
  const storeAlone = (write: Write<Place>, beganAtMs: number): void =>
    void importRecord(write, beganAtMs, counts, cluster, ports).then(() => end(write));
  // A record that its group has not stored goes on alone, where it is retried and reported.
  const groups = createGroups<Write<Place>>(ports, (write, isStored, beganAtMs) => {
    if (isStored) {
      counts.imported += 1;
      noteAnswer(cluster);
      end(write);
    } else storeAlone(write, beganAtMs);
  });
  const inFlight = createInFlight<Write<Place>>(groups, client, (write) => {
    if (!groups.join(write)) storeAlone(write, io.nowMs());
  });
  const start = (write: Write<Place>): Promise<void> | undefined =>
    budget.spend(write.record)?.then(() => inFlight.start(write)) ?? inFlight.start(write);
  // Closing ends all writes at once. Giving each write the signal would be slow, because a signal searches its list of listeners.
  const endWrites = (): void => void client.close();
  signal.addEventListener('abort', endWrites);
  // Each record that pauses before a retry listens to the signal too, so the limit on listeners is lifted.
  setMaxListeners(0, signal);
  try {
    await read((record, place) => {
      refuseAbsence(cluster, place, ports);
      const write = new Write(record, place);
      return eviction.over?.then(() => start(write)) ?? start(write);
    });
  } finally {
    await inFlight.drained();
    signal.removeEventListener('abort', endWrites);
  }
  signal.throwIfAborted();
}

/** What all records together have seen of the cluster. */
interface Cluster {
  /** The number of records that were stored, skipped, or refused for good. */
  answers: number;
  /** Whether a record was retried until its deadline while the cluster answered no other record either. */
  isAway: boolean;
  readonly eviction: EvictionWait<RecordLine>;
  readonly budget: MemoryBudget;
}

function noteAnswer(cluster: Cluster): void {
  cluster.answers += 1;
  cluster.isAway = false;
}

/**
 * Stops the import if the cluster is unreachable. Otherwise every further record would be retried until its own deadline, which could
 * take days.
 */
function refuseAbsence<Place>(
  { isAway }: Cluster,
  place: Place,
  { deadlineMs, nameOf }: ImportPorts<Place>,
): void {
  if (!isAway) return;
  throw new KvError(
    'unavailable',
    `the cluster stored no record for ${deadlineMs} ms: stopped before ${nameOf(place)}`,
  );
}

async function importRecord<Place>(
  { record, place }: Write<Place>,
  beganAtMs: number,
  counts: ImportCounts,
  cluster: Cluster,
  ports: ImportPorts<Place>,
): Promise<void> {
  const answersBefore = cluster.answers;
  try {
    const outcome = await stored(record, beganAtMs + ports.deadlineMs, cluster, ports);
    cluster.eviction.end(record, true);
    const name = outcome === 'held' ? 'skipped' : outcome;
    counts[name] = (counts[name] ?? 0) + 1;
    noteAnswer(cluster);
    if (outcome === 'held') await ports.onHeld(place).catch(() => undefined);
  } catch (error) {
    cluster.eviction.end(record, false);
    if (ports.signal.aborted) return; // The interruption is reported once, not for each record.
    if (!mayRetry(error)) cluster.answers += 1;
    cluster.isAway = cluster.answers === answersBefore;
    counts.failed += 1;
    await ports.onFailed(error, place).catch(() => undefined);
  }
}

/**
 * Retries the write until it succeeds, fails for good, or its deadline passes. Repeating it is safe, because key and value stay the
 * same.
 */
async function stored(
  record: RecordLine,
  endsAtMs: number,
  { eviction, budget }: Cluster,
  ports: WritePorts,
): Promise<Outcome> {
  const { client, io, signal, locks, consistency } = ports;
  const { key, value, expiresAtMs } = record;
  if (isLockEntry(record)) return 'skipped';
  for (let pauseMs = pauseMsFirst; ; pauseMs = Math.min(pauseMsMax, pauseMs * 2)) {
    const nowMs = io.nowMs();
    if ((expiresAtMs ?? Infinity) <= nowMs) return 'skipped';
    try {
      const timeoutMs = Math.max(1, Math.min(ports.timeoutMs, endsAtMs - nowMs));
      if (ports.ifAbsent === true) return await storedIfAbsent(record, timeoutMs, ports);
      const isRead = value === undefined || locks?.mayBeLock(key, nowMs) !== false;
      const outcome = isRead ? await outcomeWithoutWrite(record, timeoutMs, ports) : undefined;
      if (outcome !== undefined) return outcome;
      // The options are literals, because the client reads an object that was made by a spread far more slowly.
      if (value === undefined) await client.delete(key, { consistency, previous: false, timeoutMs });
      else
        await client.put(key, value, {
          consistency,
          previous: false,
          timeoutMs,
          expiresAtMs,
          ignoreQuota: true,
        });
      return 'imported';
    } catch (error) {
      if (signal.aborted) throw error;
      const waitsForRoom = eviction.admits(record, error);
      if (waitsForRoom) {
        budget.revoke();
        pauseMs = Math.min(pauseMs, pauseForRoomMsMax);
      }
      const waitMs = isKvError(error) ? Math.max(pauseMs, error.retryAfterMs ?? 0) : pauseMs;
      if (!(waitsForRoom || mayRetry(error)) || io.nowMs() + waitMs >= endsAtMs) throw error;
      await io.sleep(waitMs, signal);
    }
  }
}

/**
 * The cluster checks the condition, so the write replaces neither a lock nor a value that has just arrived. If an earlier attempt took
 * effect although it failed, this one finds the key present.
 */
async function storedIfAbsent(
  { key, value, expiresAtMs }: RecordLine,
  timeoutMs: number,
  { client }: WritePorts,
): Promise<Outcome> {
  if (value === undefined) return 'skipped';
  const { applied } = await client.put(key, value, {
    ifAbsent: true,
    previous: false,
    timeoutMs,
    expiresAtMs,
    ignoreQuota: true,
  });
  return applied ? 'imported' : 'present';
}

/** Reads the key, because a write would take a lock from its holder. Returns undefined if the record is to be written. */
async function outcomeWithoutWrite(
  { key, value, expiresAtMs }: RecordLine,
  timeoutMs: number,
  { client, io, consistency }: WritePorts,
): Promise<Outcome | undefined> {
  try {
    const present = await client.getEntry(key, { timeoutMs });
    if (present !== undefined && isLockEntry(present)) return 'held';
    // A dump has a delete for each released lock, and that lock may be taken again at any moment. A read of one replica may be stale.
    if (present === undefined && value === undefined && consistency !== 'one') return 'imported';
  } catch (error) {
    // An import needs only the right to write, so it goes on without the check if it may not read.
    if (!hasCode(error, 'permission-denied')) throw error;
  }
  return expiresAtMs !== undefined && expiresAtMs <= io.nowMs() ? 'skipped' : undefined;
}

function mayRetry(error: unknown): boolean {
  if (!isKvError(error)) return false;
  switch (error.code) {
    case 'invalid-argument':
    case 'unimplemented':
    case 'memory-full': // A retry finds no more room, unless eviction makes some.
    case 'closed':
    case 'unauthenticated':
    case 'permission-denied':
      return false;
    case 'unavailable':
    case 'timeout':
    case 'overloaded':
    case 'disk-full':
    case 'clock-drift':
    case 'wrong-epoch':
    case 'corrupt':
    case 'internal':
      return true;
  }
}
