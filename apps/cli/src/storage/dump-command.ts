import type { DirectoryInspection, RecordView } from '@kv/storage';
import type { Command } from 'commander';

import { printable } from '../bytes.js';
import type { ActOffline } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { bytesField, recordFields } from '../record-line.js';
import { refuseWildcard } from '../records/prefix.js';
import { counted } from '../terminal/format.js';
import { inspectStore } from './inspect-store.js';
import { forecastOf, warnOfOwner } from './verdict.js';

interface DumpOptions {
  readonly prefix?: string;
  readonly all?: boolean;
  readonly history?: boolean;
  readonly promises?: boolean;
}

const help = `
The exit code is 3 if records may be lost, if MANIFEST is damaged, or if the
dump may hold half of an unfinished transaction. A node that has missed writes,
or holds only some keys, may also have half of a finished transaction. Its
directory does not show that, so the exit code is then 0.

--history first copies the files into memory if the store is in use. If a writer
starts during the dump, the dump can fail with "unavailable".`;

export function addDumpCommand(storage: Command, act: ActOffline): void {
  storage
    .command('dump')
    .description('print every entry, unsorted, as NDJSON that kv import reads')
    .argument('<DIR>')
    .option('--prefix <P>', 'print only the keys that begin with P')
    .option('--all', 'also print deleted and expired entries, and all versions')
    .option(
      '--history',
      'print every record that opening the store would read, as written, with its file and batch',
    )
    .option('--promises', "print a node's Paxos promises instead of entries; kv import does not read them")
    .addHelpText('after', help)
    .action(
      act<DumpOptions>(async ({ io, out, err, options, signal }, directory) => {
        const found = await inspectStore(io, directory);
        const { suspectPartitions } = found.salvage ?? forecastOf(found);
        if (found.salvage !== undefined)
          await err.line(
            `${found.refusal}. The dump goes by the names of the files, and cannot tell whether some are missing`,
          );
        await warnOfOwner(found, err);
        const prefix = new TextEncoder().encode(options.prefix ?? '');
        let dumped = 0;
        for await (const { record, ...where } of recordsOf(found, options, io.nowMs())) {
          signal.throwIfAborted();
          if (!beginsWith(record.key, prefix)) continue;
          const isPlain = options.all !== true && options.history !== true && !record.isPromise;
          await out.line(JSON.stringify(isPlain ? lineOf(record) : { ...where, ...detailsOf(record) }));
          dumped += 1;
        }
        if (dumped === 0) refuseWildcard(options);
        await err.line(`dumped ${dumped}`);
        const losses = [];
        if (suspectPartitions.length > 0)
          losses.push(
            `${counted(suspectPartitions.length, 'partition')} may have lost records; the dump has the records that remain`,
          );
        const inDoubt = keysInDoubt(found, options).filter((key) => beginsWith(key, prefix));
        if (inDoubt.length > 0)
          losses.push(
            `the dump may hold half of a transaction: it has the state before an unfinished one for ${counted(inDoubt.length, 'key')}, such as ${printable(inDoubt[0]!)}`,
          );
        for (const loss of losses) await err.line(loss);
        return losses.length === 0 && found.salvage === undefined ? exitCodes.ok : exitCodes.failed;
      }),
    );
}

async function* recordsOf(
  found: DirectoryInspection,
  { all, history, promises = false }: DumpOptions,
  nowMs: number,
): AsyncGenerator<{ readonly record: RecordView; readonly file?: string; readonly batch?: number }> {
  if (history === true) {
    // Promises are printed separately, so that `kv import` can still read a history.
    for await (const logged of found.records()) if (logged.record.isPromise === promises) yield logged;
    return;
  }
  for (const record of promises ? found.promises() : found.entries()) {
    const hasExpired = record.expiresAtMs !== 0 && record.expiresAtMs <= nowMs;
    if (all === true || !(record.tombstone || hasExpired)) yield { record };
  }
}

/** Returns the keys for which the dump has the old entry of an intent, although its transaction may be committed. */
function keysInDoubt(found: DirectoryInspection, { history, promises }: DumpOptions): Uint8Array[] {
  if (promises === true) return [];
  // A history has the old entry of every intent.
  return [...found.intents()]
    .filter(({ outcome }) => outcome === 'unknown' || (outcome === 'committed' && history === true))
    .map(({ key }) => key);
}

function lineOf({ key, value, expiresAtMs }: RecordView): object {
  return recordFields({ key, value, expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs });
}

/** `kv import` deletes the key of a line with `tombstone`. */
function detailsOf(record: RecordView): object {
  if (record.isPromise) return { ...bytesField('key', record.key), ballot: record.stamp };
  const { value, valueBase64, ...rest } = lineOf(record) as Record<string, unknown>;
  const { version, stamp, isRenewed, tombstone, operationId } = record;
  return {
    ...rest,
    ...(tombstone ? { tombstone } : value === undefined ? { valueBase64 } : { value }),
    version,
    ...(isRenewed ? { stamp } : {}),
    ...(operationId === undefined ? {} : { operationId: Buffer.from(operationId).toString('hex') }),
  };
}

function beginsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, index) => key[index] === byte);
}
