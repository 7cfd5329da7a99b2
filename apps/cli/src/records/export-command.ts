import { pipeline } from 'node:stream/promises';

import { createProgress, escapedLines, memberStatuses, type ProgressState } from '@kv/cli-core';
import type { Command } from 'commander';

import { type Act, type CommandContext, progressOption, type ProgressOptions } from '../command.js';
import { messageOf, UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { recordFields } from '../record-line.js';
import { lineOf, MarkedLines } from './export-marks.js';
import { ExportSource } from './export-source.js';
import { gzipped } from './gzip.js';
import { base64PrefixOption, checkWildcard, prefixOf, type PrefixOptions } from './prefix.js';

interface ExportOptions extends PrefixOptions, ProgressOptions {
  readonly gzip?: boolean;
  readonly consistent?: boolean;
}

/** What `--json` prints. It has either the moment, or the warning that says why there is none. */
interface Summary {
  readonly exported: number;
  readonly moment?: string;
  readonly warning?: string;
}

type Context = CommandContext<ExportOptions>;

/**
 * Lines are written in chunks of about this many characters, because each write to a file or to gzip is handed to another
 * thread.
 */
const chunkLength = 256 * 1024;

const scanAdvice = '; --no-consistent goes on as a scan, which may hold half of a transaction';

/** An export that fails before its first record prints this, because no output is a complete export of no keys. */
const failureLine = lineOf({ error: 'kv export has failed' });

const help = `
Each line has key and value, or keyBase64 and valueBase64 for bytes that are not
UTF-8, and expiresAtMs if the key expires. Versions are not exported.

A new FILE has the mode 0600, and a replaced one keeps its mode and owner. FILE
may also be a pipe or a device. The summary never mixes with the records. With
--json it has "exported", and either "moment" or "warning".

At most two exports run at a time, and they start at least 5 seconds apart. Each
page may take 60 seconds, regardless of --timeout-ms.`;

export function addExportCommand(program: Command, act: Act): void {
  program
    .command('export')
    .description(
      'write a snapshot of all keys and values as NDJSON to FILE or standard output; FILE appears only when it is complete',
    )
    .argument('[FILE]')
    .option('--prefix <P>', 'export only the keys that begin with P')
    .option(...base64PrefixOption)
    .option('--gzip', 'compress the output, and give it a checksum')
    .option('--consistent', 'fail if the export cannot be a snapshot, which is the default')
    .option('--no-consistent', 'warn instead, and go on as a scan, which may hold half of a transaction')
    .option(...progressOption)
    .addHelpText('after', help)
    .action(act(exportTo));
}

/** A FILE such as /dev/stdout is another name for a standard stream, so messages must keep out of that stream. */
async function exportTo(context: Context, path = '-'): Promise<ExitCode> {
  await checkWildcard(context);
  const { stdout, stderr, isSameFile } = context.io;
  if (path === '-' || isSameFile?.(path, stdout) === true) return exportToStream('stdout', context);
  return isSameFile?.(path, stderr) === true
    ? exportToStream('stderr', context)
    : exportToFile(path, context);
}

async function exportToStream(name: 'stdout' | 'stderr', context: Context): Promise<ExitCode> {
  const { io, options, out, err } = context;
  const isTerminal = io[name].isTTY === true;
  if (options.gzip === true && isTerminal) {
    throw new UsageError(
      '--gzip: a terminal cannot show compressed data; name a FILE, or redirect the output',
    );
  }
  const target = name === 'stdout' ? out : err;
  // After 2>&1 both streams lead into the backup.
  const isShared = !isTerminal && io.isSameFile?.(io.stdout, io.stderr) === true;
  // The progress must not mingle with the records, whether in a backup or on the screen.
  const showsProgress = name === 'stdout' && !isShared && !(isTerminal && io.stderr.isTTY === true);
  const summary = await exportRecords({ ...context, showsProgress }, async (chunks) => {
    let isEmpty = true;
    try {
      for await (const chunk of chunks) {
        isEmpty = false;
        await target.write(chunk);
      }
    } catch (error) {
      if (isEmpty && !isTerminal) await target.write(failureLine).catch(() => undefined);
      throw error;
    }
    await target.flushed();
  });
  if (isShared) return exitCodes.ok;
  if (name === 'stdout') {
    await err.line(`${remarkOf(summary)}\nexported ${summary.exported}`);
  } else {
    if (summary.warning !== undefined && !context.global.json) await out.line(remarkOf(summary));
    await out.line(summaryLineOf(summary, context));
  }
  return exitCodes.ok;
}

function summaryLineOf(summary: Summary, { global }: Context): string {
  return global.json ? JSON.stringify(summary) : `exported ${summary.exported}`;
}

function remarkOf({ moment, warning }: Summary): string {
  return warning === undefined ? `moment ${moment}` : `warning: ${warning}`;
}

async function exportToFile(path: string, context: Context): Promise<ExitCode> {
  const { io, options, global, out, err } = context;
  const file = await io.createFile(path, { isSecret: true });
  try {
    // The pipeline waits until the file is synced and closed, so the file gets its name only when a crash cannot lose its
    // bytes.
    const summary = await exportRecords({ ...context, showsProgress: true }, (chunks) =>
      pipeline(chunks, file.stream),
    );
    await file.commit();
    await err.line(remarkOf(summary));
    await out.line(summaryLineOf(summary, context));
  } catch (error) {
    file.stream.destroy();
    await file.discard();
    throw error;
  }
  if (options.gzip !== true && path.endsWith('.gz') && !global.json) {
    await err.line('The file is plain text in spite of its name. Add --gzip to compress it.');
  }
  return exitCodes.ok;
}

async function exportRecords(
  context: Context & { readonly showsProgress: boolean },
  write: (chunks: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<Summary> {
  const { client, io, err, options, signal, showsProgress } = context;
  const source = new ExportSource(
    { prefix: prefixOf(options), isConsistent: options.consistent !== false, advice: scanAdvice },
    { client, io, signal },
  );
  const beganAtMs = io.nowMs();
  let exported = 0;
  let keys: number | undefined;
  const progress =
    showsProgress && (options.progress === true || io.stderr.isTTY === true)
      ? createProgress(io, { err, phase: 'exporting', printsLines: true, state })
      : undefined;
  if (progress !== undefined && options.prefix === undefined)
    void keysOfCluster(context).then((count) => (keys = count));
  function state(): ProgressState {
    const rate = Math.round((1_000 * exported) / Math.max(1, io.nowMs() - beganAtMs));
    // An export without a moment may be that of a user who can read only some keys.
    const total = source.moment instanceof Date ? keys : undefined;
    return { done: exported, total, text: `${exported} keys, ${rate} a second` };
  }
  async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    // The trailer of gzip proves its end, so only plain text needs marks.
    const marked = options.gzip === true ? undefined : new MarkedLines();
    let lines = '';
    for await (const entries of source.pages()) {
      for (const entry of entries) {
        const fields = recordFields(entry);
        lines += marked === undefined ? lineOf(fields) : marked.add(fields);
        exported += 1;
        if (lines.length < chunkLength) continue;
        yield Buffer.from(escapedLines(lines));
        lines = '';
      }
    }
    lines += marked?.end() ?? '';
    if (lines !== '') yield Buffer.from(escapedLines(lines));
  }
  try {
    await write(options.gzip === true ? gzipped(chunks()) : chunks());
  } finally {
    progress?.stop();
  }
  if (source.moment instanceof Date) return { exported, moment: source.moment.toISOString() };
  return { exported, warning: `this export is not a snapshot: ${messageOf(source.moment)}` };
}

/**
 * Estimates the number of keys from the members that answer, each of which counts those of its partitions.
 */
async function keysOfCluster(context: Context): Promise<number | undefined> {
  let keys = 0;
  let copies = 0;
  for (const { status, owns } of await memberStatuses(context)) {
    if (status.damagedPartitions.length > 0) continue;
    keys += status.keys;
    copies += owns.filter(Boolean).length / owns.length;
  }
  return copies === 0 ? undefined : keys / copies;
}
