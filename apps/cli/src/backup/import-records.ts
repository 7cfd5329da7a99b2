import { setMaxListeners } from 'node:events';

import { type ConsistencyLevel, isLockEntry } from '@kv/client';
import { hasCode, isKvError, KvError } from '@kv/errors';

import type { CliClient, CliIo } from '../io.js';
import type { RecordLine } from '../record-line.js';
import { createInFlight } from './in-flight.js';
import type { Line } from './lines.js';
import { parseRecords } from './parse-records.js';

export interface ImportCounts {
  imported: number;
  /** The store did not take them until their deadline. */
  failed: number;
  /** Not a record, or outside the limits. */
  invalid: number;
  /** Records that have expired, are locks, or would replace a lock. */
  skipped: number;
}

export interface ImportPorts {
  /** It is closed when the signal aborts. */
  readonly client: Pick<CliClient, 'getEntry' | 'put' | 'delete' | 'close'>;
  readonly io: Pick<CliIo, 'nowMs' | 'sleep'>;
  readonly signal: AbortSignal;
  readonly concurrency: number;
  /** Of one record, its retries included. */
  readonly deadlineMs: number;
  /** Of one put. */
  readonly timeoutMs: number;
  readonly consistency: ConsistencyLevel;
  readonly onHeld: (line: Pick<Line, 'number'>) => Promise<void>;
  readonly onInvalid: (error: unknown, line: Line) => Promise<void>;
  readonly onFailed: (error: unknown, line: Pick<Line, 'number'>) => Promise<void>;
}

/** `held`: the record was skipped, because its key is a lock that somebody holds. */
type Outcome = 'imported' | 'skipped' | 'held';

const pauseMsFirst = 50;
const pauseMsMax = 2_000;

/**
 * Stores every record of the text, whatever happens to the others. Rejects if the text cannot be read, if the cluster is away, or with
 * the signal's reason. The counts are true at any time; `onInvalid` counts the lines that are no record.
 */
export async function importRecords(
  text: AsyncIterable<Uint8Array>,
  counts: ImportCounts,
  ports: ImportPorts,
): Promise<void> {
  const { client, io, signal, onInvalid } = ports;
  const inFlight = createInFlight({ max: ports.concurrency, nowMs: io.nowMs });
  const cluster: Cluster = { answers: 0, isAway: false };
  // Closing ends all writes at once. Giving each write the signal would be slow, because a signal searches its list of listeners.
  const endWrites = (): void => void client.close();
  signal.addEventListener('abort', endWrites);
  // Every record that pauses before a retry listens too.
  setMaxListeners(0, signal);
  try {
    await parseRecords(text, {
      ...{ nowMs: io.nowMs, signal, onInvalid },
      onRecord(record, { number }) {
        refuseAbsence(cluster, number, ports);
        const bytes = record.key.length + (record.value?.length ?? 0);
        return inFlight.start({ name: nameOf(record.key), bytes }, () =>
          importRecord(number, record, counts, cluster, ports),
        );
      },
    });
  } finally {
    await inFlight.drained();
    signal.removeEventListener('abort', endWrites);
  }
  signal.throwIfAborted();
}

/** What all records together have seen of the cluster. */
interface Cluster {
  /** Records that it stored, or refused for what they are. */
  answers: number;
  /** A record was retried until its deadline, and nothing was answered all that time. */
  isAway: boolean;
}

/** Without it every further record would be retried until its own deadline: days, for a long import. */
function refuseAbsence({ isAway }: Cluster, number: number, { deadlineMs }: ImportPorts): void {
  if (!isAway) return;
  throw new KvError('unavailable', `no record was taken for ${deadlineMs} ms: stopped before line ${number}`);
}

async function importRecord(
  number: number,
  record: RecordLine,
  counts: ImportCounts,
  cluster: Cluster,
  ports: ImportPorts,
): Promise<void> {
  const answersBefore = cluster.answers;
  try {
    const outcome = await stored(record, ports);
    counts[outcome === 'imported' ? 'imported' : 'skipped'] += 1;
    cluster.answers += 1;
    cluster.isAway = false;
    if (outcome === 'held') await ports.onHeld({ number }).catch(() => undefined);
  } catch (error) {
    if (ports.signal.aborted) return; // Told once, for all.
    if (!mayRetry(error)) cluster.answers += 1;
    cluster.isAway = cluster.answers === answersBefore;
    counts.failed += 1;
    await ports.onFailed(error, { number }).catch(() => undefined);
  }
}

/** Puts until it succeeds, cannot, or the deadline passes. Repeating is safe: the record is the same, and so is the key. */
async function stored(record: RecordLine, ports: ImportPorts): Promise<Outcome> {
  const { io, signal, deadlineMs, timeoutMs } = ports;
  if (isLockEntry(record)) return 'skipped';
  const endsAtMs = io.nowMs() + deadlineMs;
  for (let pauseMs = pauseMsFirst; ; pauseMs = Math.min(pauseMsMax, pauseMs * 2)) {
    const nowMs = io.nowMs();
    if ((record.expiresAtMs ?? Infinity) <= nowMs) return 'skipped';
    try {
      return await writeUnlessHeld(record, Math.max(1, Math.min(timeoutMs, endsAtMs - nowMs)), ports);
    } catch (error) {
      const waitMs = isKvError(error) ? Math.max(pauseMs, error.retryAfterMs ?? 0) : pauseMs;
      if (signal.aborted || !mayRetry(error) || io.nowMs() + waitMs >= endsAtMs) throw error;
      await io.sleep(waitMs, signal);
    }
  }
}

/** Looks at the key first, because a write would take a lock from its holder. */
async function writeUnlessHeld(
  { key, value, expiresAtMs }: RecordLine,
  timeoutMs: number,
  { client, io, consistency }: ImportPorts,
): Promise<Outcome> {
  try {
    const present = await client.getEntry(key, { timeoutMs });
    if (present !== undefined && isLockEntry(present)) return 'held';
    // A dump has a delete for each released lock, and that lock may be taken again at any moment. A read of one replica may be stale.
    if (present === undefined && value === undefined && consistency !== 'one') return 'imported';
  } catch (error) {
    // An import needs only the right to write.
    if (!hasCode(error, 'permission-denied')) throw error;
  }
  if (expiresAtMs !== undefined && expiresAtMs <= io.nowMs()) return 'skipped';
  // The options are literals, because the client reads an object that was made by a spread far more slowly.
  if (value === undefined) await client.delete(key, { previous: false, timeoutMs });
  else await client.put(key, value, { previous: false, timeoutMs, expiresAtMs });
  return 'imported';
}

function mayRetry(error: unknown): boolean {
  if (!isKvError(error)) return false;
  switch (error.code) {
    case 'invalid-argument':
    case 'unimplemented':
    case 'memory-full': // Nothing here makes room, and the other records would wait behind it.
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

function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('latin1');
}
