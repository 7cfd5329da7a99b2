/**
 * Converts updates to plain operations, so that every checker judges them too. Each try is a
 * write of its own, and only the try that was answered is acknowledged. What an update found
 * under its key is a strong read.
 */
import type { History, Operation, ReadAnswer, ReadOperation, Scan, WriteOperation } from '../history.js';
import { isSameVersion } from '../version-order.js';
import type { KeyState, Try, UpdateOperation } from './update-history.js';

export interface TriedWrite extends WriteOperation {
  readonly update: UpdateOperation;
  readonly tried: Try;
}

export function isTried(write: WriteOperation): write is TriedWrite {
  return 'tried' in write;
}

/**
 * The resulting operations have the id of their update. Once an update has been answered, the entries of
 * strong scans are included as reads.
 */
export function plainOperationsOf({ updates = [], scans = [] }: History): Operation[] {
  const allowedMs = updates.reduce(
    (first, { outcome, endedMs }) => (outcome === 'ok' ? Math.min(first, endedMs) : first),
    Infinity,
  );
  const reading = scans.filter(({ level, beganMs }) => level !== 'one' && beganMs > allowedMs);
  return [...updates.flatMap(operationsOf), ...reading.flatMap(readsOf)];
}

export function answeredTry({ answer, tries }: UpdateOperation): Try | undefined {
  if (answer?.kind !== 'applied') return undefined;
  return tries.find(({ after }) => isSameVersion(after.version, answer.version));
}

function operationsOf(update: UpdateOperation): Operation[] {
  const { id, client, key, level, beganMs, endedMs, tries } = update;
  const common = { id, client, key, level, beganMs, endedMs };
  const answered = answeredTry(update);
  const failure = update.outcome === 'not-applied' ? 'not-applied' : 'unknown';
  const writes = tries.map((tried): TriedWrite => {
    const { version, value, expiresAtMs } = tried.after;
    return {
      ...common,
      update,
      tried,
      value,
      kind: value === undefined ? 'delete' : 'put',
      expires: value !== undefined && expiresAtMs !== 0,
      ttlMs: ownTtlMs(update, tried),
      stamps: [{ version, disowned: false, isTry: true }],
      outcome: tried === answered ? 'ok' : failure,
      version: tried === answered ? version : undefined,
      previous: { kind: 'not-asked' },
    };
  });
  const answer = foundBy(update);
  return answer === undefined ? writes : [{ ...common, kind: 'get', answer }, ...writes];
}

/** Returns the time to live that the try sets, or undefined if it keeps the expiry that it found. */
export function ownTtlMs({ request }: UpdateOperation, { before }: Try): number | undefined {
  if (request.kind === 'delete' || request.ttlMs === 'kept') return undefined;
  return request.kind === 'increment' && before?.value !== undefined ? undefined : request.ttlMs;
}

function foundBy(update: UpdateOperation): ReadAnswer | undefined {
  const { answer } = update;
  if (answer?.kind === 'refused')
    return answer.current === undefined ? { kind: 'untold' } : { kind: 'value', ...answer.current };
  const answered = answeredTry(update);
  return answered && answerOf(answered.before);
}

function answerOf(state: KeyState | undefined): ReadAnswer {
  if (state === undefined) return { kind: 'nothing' };
  const { value, version } = state;
  return value === undefined ? { kind: 'hidden', version } : { kind: 'value', value, version };
}

/** Converts a scan's entries to reads. Their ids are negative: -1 stands for the first scan. */
function readsOf({ id, client, level, beganMs, endedMs, entries }: Scan): ReadOperation[] {
  return entries.map(({ key, value, version }) => ({
    id: -1 - id,
    client,
    key,
    level,
    beganMs,
    endedMs,
    kind: 'get',
    answer: { kind: 'value', value, version },
  }));
}
