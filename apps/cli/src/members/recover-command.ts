import { type ChangePlan, isLockEntry } from '@kv/client';
import { isExpired, type RecordView } from '@kv/storage';
import type { Command } from 'commander';

import type { Act, CommandContext } from '../command.js';
import { confirmed, isInteractive } from '../terminal/confirmed.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { counted, formatTime, shown } from '../terminal/format.js';
import { inspectStore } from '../storage/inspect-store.js';
import { forecastOf } from '../storage/verdict.js';
import { followChange } from './follow-change.js';

type Context = CommandContext<{ readonly yes?: boolean; readonly from?: string }>;

const recordsAtOnce = 64;

export function addRecoverCommand(program: Command, act: Act): void {
  program
    .command('recover')
    .description(
      'restore service after a majority of nodes is lost for good, or copies are damaged or lost; shows which data may be missing, and asks first',
    )
    .option(
      '--from <DIR>',
      'instead, copy the writes that a node accepted in DIR while it ran as a separate cluster',
    )
    .option('--yes', 'do not ask for confirmation')
    .action(
      act<Context['options']>((context) =>
        context.options.from === undefined ? giveUpLost(context) : saveFrom(context, context.options.from),
      ),
    );
}

async function giveUpLost(context: Context): Promise<ExitCode> {
  const { client, out, err, global, signal } = context;
  const plan = await client.changeMembers({ recover: true, dryRun: true }, { signal });
  await out.line(global.json ? JSON.stringify(plan) : lossesOf(plan));
  const question = plan.lost.length > 0 ? 'give them up for good?' : 'go on with what is left?';
  if (!(await isAgreed(context, question))) return exitCodes.failed;
  const begun = await client.changeMembers({ recover: true, remove: plan.lost }, { signal });
  const exitCode = await followChange(context, begun);
  const { recoveredAtMs } = await client.describe({ signal });
  await (global.json ? err : out).line(importAdviceOf(recoveredAtMs));
  return exitCode;
}

/**
 * The time is missing if a node that has not heard of the recovery has answered. The clock of this machine cannot stand in, because a fast
 * one would choose a state after the loss.
 */
function importAdviceOf(recoveredAtMs: number | undefined): string {
  const [time, ...notes] =
    recoveredAtMs === undefined
      ? [
          'TIME',
          'TIME is the last restorable time before the outage, which kv backup list DESTINATION shows.',
        ]
      : [formatTime(recoveredAtMs)];
  return [
    'To bring lost keys back, run this with the DESTINATION of kv backup. It restores the last time before the loss:',
    `  kv import DESTINATION --at ${time} --exact --if-absent`,
    ...notes,
    'That mends no key that has an older value, and it can bring deleted keys back.',
  ].join('\n');
}

function lossesOf(plan: ChangePlan): string {
  const { lost, partitionsLost, partitionsInDoubt, partitionsDamaged = 0, loweredFactor } = plan;
  const lines = [`nodes that do not answer, and must never run again: ${shown(lost.join(', ')) || 'none'}`];
  if (partitionsDamaged > 0) {
    if (lost.length > 0) lines.push('start every node first, unless it is lost for good');
    lines.push(
      `${counted(partitionsDamaged, 'partition')} with damaged or lost copies: intact keys stay, but the latest writes can be missing, and older values and deleted keys can return`,
    );
  }
  const withMinority = partitionsInDoubt - partitionsDamaged;
  if (partitionsDamaged === 0 || partitionsLost + withMinority > 0) {
    lines.push(
      `${counted(partitionsLost, 'partition')} without any copy: their keys are gone`,
      `${counted(withMinority, 'partition')} with a minority of their copies: the latest writes and deletes may be missing`,
    );
  }
  if (loweredFactor > 0) {
    lines.push(
      `the replication factor falls to ${loweredFactor}, for lack of memory: add nodes afterwards, and raise it with kv node factor`,
    );
  }
  return lines.join('\n');
}

async function saveFrom(context: Context, directory: string): Promise<ExitCode> {
  const { io, out, global } = context;
  const found = await inspectStore(io, directory);
  const { keys, tombstones } = forecastOf(found);
  const question = `write ${counted(keys, 'key')} and ${counted(tombstones, 'delete')} to the cluster, unless it has a newer value?`;
  if (!(await isAgreed(context, question))) return exitCodes.failed;
  const records = [...found.entries()];
  let saved = 0;
  for (let first = 0; first < records.length; first += recordsAtOnce) {
    const results = await Promise.all(
      records.slice(first, first + recordsAtOnce).map((record) => save(context, record)),
    );
    saved += results.filter(Boolean).length;
  }
  const skipped = records.length - saved;
  await out.line(global.json ? JSON.stringify({ saved, skipped }) : `saved ${saved}, skipped ${skipped}`);
  return exitCodes.ok;
}

async function save({ client, io, signal }: Context, record: RecordView): Promise<boolean> {
  const { key, value, version, expiresAtMs } = record;
  const present = await client.getEntry(key, { signal });
  if (present !== undefined && present.version.timestamp >= version.timestamp) return false;
  // A copied lock would have no holder, and a write to a held lock would take it away.
  if (isLockEntry(record) || (present !== undefined && isLockEntry(present))) return false;
  if (record.tombstone || record.isRemainder || isExpired(record, io.nowMs()))
    await client.delete(key, { signal });
  else await client.put(key, value, expiresAtMs === 0 ? { signal } : { signal, expiresAtMs });
  return true;
}

/** Asks for confirmation. Without a terminal `--yes` is required, because a recovery may lose data. */
async function isAgreed(context: Context, question: string): Promise<boolean> {
  if (context.options.yes === true) return true;
  if (!isInteractive(context.io))
    throw new UsageError(`recover: ${question} Without a terminal, confirm with --yes`);
  return confirmed(context, () => Promise.resolve(question));
}
