import { setMaxListeners } from 'node:events';

import { isKvError, KvError } from '@kv/errors';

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
  /** Expired already. */
  skipped: number;
}

export interface ImportPorts {
  /** It is closed when the signal aborts. */
  readonly client: Pick<CliClient, 'put' | 'delete' | 'close'>;
  readonly io: Pick<CliIo, 'nowMs' | 'sleep'>;
  readonly signal: AbortSignal;
  readonly concurrency: number;
  /** Of one record, its retries included. */
  readonly deadlineMs: number;
  /** Of one put. */
  readonly timeoutMs: number;
  readonly onInvalid: (error: unknown, line: Line) => Promise<void>;
  readonly onFailed: (error: unknown, line: Pick<Line, 'number'>) => Promise<void>;
}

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
    counts[outcome] += 1;
    cluster.answers += 1;
    cluster.isAway = false;
  } catch (error) {
    if (ports.signal.aborted) return; // Told once, for all.
    if (!mayRetry(error)) cluster.answers += 1;
    cluster.isAway = cluster.answers === answersBefore;
    counts.failed += 1;
    await ports.onFailed(error, { number }).catch(() => undefined);
  }
}

/** Puts until it succeeds, cannot, or the deadline passes. Repeating is safe: the record is the same, and so is the key. */
async function stored(
  { key, value, expiresAtMs }: RecordLine,
  { client, io, signal, deadlineMs, timeoutMs }: ImportPorts,
): Promise<'imported' | 'skipped'> {
  const endsAtMs = io.nowMs() + deadlineMs;
  for (let pauseMs = pauseMsFirst; ; pauseMs = Math.min(pauseMsMax, pauseMs * 2)) {
    const nowMs = io.nowMs();
    if (expiresAtMs !== undefined && expiresAtMs <= nowMs) return 'skipped';
    const ttlMs = expiresAtMs === undefined ? undefined : expiresAtMs - nowMs;
    try {
      const leftMs = Math.max(1, Math.min(timeoutMs, endsAtMs - nowMs));
      // The options are literals, because the client reads an object that was made by a spread far more slowly.
      if (value === undefined) await client.delete(key, { previous: false, timeoutMs: leftMs });
      else await client.put(key, value, { previous: false, timeoutMs: leftMs, ttlMs });
      return 'imported';
    } catch (error) {
      const waitMs = isKvError(error) ? Math.max(pauseMs, error.retryAfterMs ?? 0) : pauseMs;
      if (signal.aborted || !mayRetry(error) || io.nowMs() + waitMs >= endsAtMs) throw error;
      await io.sleep(waitMs, signal);
    }
  }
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
