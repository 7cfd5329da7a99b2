/** Names the conflict when a command runs out of time because writers at other gateways keep winning its key. */
import { isBytes } from '@kv/arguments';
import { isKvError, KvError } from '@kv/client';

import type { Turn } from '../commands/turn.js';
import { answerWithinMs, operationMsMin } from '../limits.js';
import type { ErrorReply } from '../resp/reply.js';
import { overdue } from './failures.js';
import type { Group } from './key-queue.js';

const conflict =
  'other clients kept changing a key that this or an earlier command uses; to avoid such conflicts, send all commands on that key through one gateway';

/** Notes that a batch has lost a race. That also costs the time of the jobs that wait for its keys, and of their connections. */
export function noteConflict({ queuedJobs, queues }: Group, monotonicMs: number): void {
  for (const queued of [queuedJobs, ...queues.map(({ waiting }) => waiting)].flat()) {
    queued.conflictAtMs = monotonicMs;
    queued.job.turn.pipeline.conflictAtMs = monotonicMs;
  }
}

/** Returns the reply for a command that has waited until its time ran out. */
export function overdueReply({ pipeline }: Turn, monotonicMs: number): ErrorReply {
  if (monotonicMs - pipeline.conflictAtMs > answerWithinMs) return overdue;
  return { error: `TRYAGAIN the command was not carried out, because ${conflict}` };
}

/** Returns whether the deadline has cut off a batch whose jobs had spent some of their time on conflicts. */
export function hasLostToConflicts(
  { queuedJobs }: Group,
  error: unknown,
  deadlineMs: number,
  monotonicMs: number,
): error is KvError {
  if (!isKvError(error) || error.code !== 'timeout' || deadlineMs - monotonicMs >= operationMsMin)
    return false;
  return queuedJobs.some(({ conflictAtMs = -Infinity }) => deadlineMs - conflictAtMs < answerWithinMs);
}

/** Restates the error of such a batch, because its own message would blame healthy nodes. A Redis client cannot read `error.key`, so the message names that key. */
export function afterConflicts({ code, key, outcome, reason }: KvError): KvError {
  const hasKey = reason === 'transaction-conflict' && isBytes(key);
  const detail = hasKey ? `; it has failed most often on the key "${Buffer.from(key).toString()}"` : '';
  return new KvError(code, `the time ran out, because ${conflict}${detail}`, { outcome });
}
