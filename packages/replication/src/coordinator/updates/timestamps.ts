/** The timestamps of one ballot of a batch (rule *Ballots*). */
import type { Timestamp, Version } from '@kv/hlc';

import { untimedError } from '../../errors.js';
import type { Step } from '../../quorum/update.js';
import { type Context, issueTimestamp, type TimestampRange, unbound, versionOf } from '../context.js';
import { countRefusal, type TimestampResult } from '../writes/timestamp-issuer.js';
import type { QueuedUpdate } from './queued-update.js';

export interface Timestamps {
  /** The steps are in the order of their versions. */
  readonly steps: readonly Step<QueuedUpdate>[];
  readonly first: Timestamp;
  readonly ballot: Version;
}

/**
 * Gives each update a timestamp. An update leaves the batch if its bounds allow it no timestamp, or do not allow the
 * ballot, which may become its version.
 *
 * @returns undefined if no update waits any more
 * @throws KvError if updates wait to learn what became of their tries, and no ballot can be issued to find out
 */
export async function timestampUpdates(
  context: Context,
  updates: readonly QueuedUpdate[],
  above: Timestamp,
): Promise<Timestamps | undefined> {
  const steps: Step<QueuedUpdate>[] = [];
  for (const caller of updates) {
    if (caller.obstacle !== undefined) continue;
    const issuing = issue(
      context,
      caller.request as TimestampRange,
      steps.at(-1)?.version.timestamp ?? above,
    );
    const issued = 'kind' in issuing ? issuing : await issuing;
    countRefusal(context.counters, issued);
    if (issued.kind === 'issued') steps.push({ caller, version: versionOf(context, issued.timestamp) });
    else caller.leave(untimedError(issued.reason, context.hlc));
  }
  if (updates.every((update) => update.isOver)) return undefined;
  const ballot = steps.at(-1)?.version ?? (await bareBallot(context, above));
  for (const { caller } of steps) {
    const bound = caller.request.upperBound;
    if (bound !== undefined && bound < ballot.timestamp)
      caller.leave(untimedError('upper-bound', context.hlc));
  }
  const first = (steps[0]?.version ?? ballot).timestamp;
  return { steps: steps.filter(({ caller }) => caller.obstacle === undefined), first, ballot };
}

async function bareBallot(context: Context, above: Timestamp): Promise<Version> {
  const issued = await issue(context, unbound, above);
  if (issued.kind === 'refused') throw untimedError(issued.reason, context.hlc);
  return versionOf(context, issued.timestamp);
}

function issue(
  context: Context,
  range: TimestampRange,
  above: Timestamp,
): TimestampResult | Promise<TimestampResult> {
  return issueTimestamp(context, range, above === 0 ? undefined : above);
}
