/**
 * The short way for the most common jobs: a read or a plain SET on a key that has no queue. It makes the same calls of the client as
 * a `Batch` of that job would. But it needs no queue, batch or draft, whose objects and promises would cost more than those calls.
 */
import { outcomeOf } from '../commands/joint.js';
import { hints, type KeyStep } from '../commands/step.js';
import { BusyError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import { type Entry, unfetchedEntry } from '../values/value.js';
import { type BatchPorts, ignoresValue, overwrite } from './batch.js';
import { isOverdue, type Job, timeoutMsUntil } from './job.js';

/**
 * Starts the job if it can take the short way, and returns whether it did. One of the callbacks is then called later.
 *
 * @param onEnd gets the reply, or `undefined` if the job has had no effect and needs a batch after all
 */
export function startAlone(
  job: Job,
  { client, clock, kept, offset }: BatchPorts,
  onEnd: (reply: Reply | undefined) => void,
  onError: (error: unknown) => void,
): boolean {
  const step = job.step as KeyStep;
  const monotonicMs = clock.monotonicMs();
  if (isOverdue(job.turn, monotonicMs)) return false;
  const timeoutMs = timeoutMsUntil(job.turn.deadlineMs, monotonicMs);
  if (step.hint === hints.overwrites) {
    const { reply, entry } = outcomeOf(step, undefined, clock.nowMs())!;
    // A SET whose expiry has passed is a delete.
    if (entry === undefined) return false;
    overwrite(client, step.key, entry, timeoutMs).then(() => onEnd(reply), onError);
    return true;
  }
  const onRead = (entry: Entry | undefined): void => {
    let reply: Reply | undefined;
    try {
      job.hasFoundKey = entry !== undefined;
      if (offset.canMove(entry)) reply = outcomeOf(step, offset.moved(entry), clock.nowMs())!.reply;
    } catch (error) {
      if (!(error instanceof BusyError)) {
        onError(error);
        return;
      }
    }
    onEnd(reply);
  };
  if (ignoresValue(job))
    client
      .getMetadata(step.key, { timeoutMs })
      .then((found) => onRead(found && unfetchedEntry(found)), onError);
  else kept.read(client, step.key, timeoutMs).then(onRead, onError);
  return true;
}

/** Returns the key of a job that may take the short way. */
export function loneKeyOf({ step }: Job): Buffer | undefined {
  return 'key' in step && (step.hint === hints.reads || step.hint === hints.overwrites)
    ? step.key
    : undefined;
}
