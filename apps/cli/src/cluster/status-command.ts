import type { NodeStatus } from '@kv/client';
import { type Command, Option } from 'commander';

import { type Act, type CommandContext, wholeNumber } from '../command.js';
import { errorObjectOf, sentenceOf } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatBytes, formatDuration, formatTime, shown } from '../terminal/format.js';
import { changeLineOf } from '../members/follow-change.js';
import { formatTable } from '../terminal/table.js';

type Answer =
  | { readonly endpoint: string; readonly status: NodeStatus }
  | { readonly endpoint: string; readonly error: unknown };

export function addStatusCommand(program: Command, act: Act): void {
  program
    .command('status')
    .description('figures of each endpoint; exit code 3 if one does not answer or does not serve')
    .addOption(
      new Option('--watch [seconds]', 'again every so many seconds, until Ctrl-C')
        .preset('2')
        .argParser(wholeNumber({ min: 1, max: 3_600 })),
    )
    .action(
      act<{ watch?: number }>(async (context) => {
        if (context.options.watch !== undefined) return watch(context.options.watch * 1_000, context);
        const answers = await askAll(context);
        await print(answers, context);
        const allServe = answers.every((answer) => 'status' in answer && answer.status.serving);
        return allServe ? exitCodes.ok : exitCodes.failed;
      }),
    );
}

/** A terminal shows the latest table; a pipe gets one after the other. */
async function watch(intervalMs: number, context: CommandContext): Promise<ExitCode> {
  const { io, out, global, signal } = context;
  for (;;) {
    const answers = await askAll(context);
    if (signal.aborted) return exitCodes.ok;
    if (!global.json) {
      await out.erase('screen');
      await out.line(formatTime(io.nowMs()));
    }
    await print(answers, context);
    await io.sleep(intervalMs, signal).catch(() => undefined);
  }
}

function askAll({ client, global, signal }: CommandContext): Promise<Answer[]> {
  return Promise.all(
    global.endpoints.map(async (endpoint): Promise<Answer> => {
      try {
        return { endpoint, status: await client.status(endpoint, { signal }) };
      } catch (error) {
        return { endpoint, error };
      }
    }),
  );
}

async function print(answers: readonly Answer[], context: CommandContext): Promise<void> {
  const { out, err, global } = context;
  if (global.json) return out.line(JSON.stringify(answers.map(objectOf)));
  await out.line(formatTable(header, answers.map(rowOf)));
  for (const line of answers.flatMap(purgingLinesOf)) await out.line(line);
  if (answers.some((answer) => 'status' in answer)) await printChange(context);
  for (const answer of answers) if ('error' in answer) await err.line(sentenceOf(answer.error));
}

async function printChange({ client, out, signal }: CommandContext): Promise<void> {
  // The table has said who does not answer.
  const line = await client.describe({ signal }).then(changeLineOf, () => undefined);
  if (line !== undefined) await out.line(line);
}

const header = [
  'ENDPOINT',
  'ID',
  'STATE',
  'KEYS',
  'TOMBSTONES',
  'MEMORY',
  'OF',
  'LOG',
  'DURABILITY',
  'UPTIME',
  'VERSION',
];

function rowOf(answer: Answer): (string | number)[] {
  if (!('status' in answer)) return [answer.endpoint, '-', 'no answer'];
  const { status } = answer;
  return [
    answer.endpoint,
    shown(status.id),
    stateOf(status),
    status.keys,
    status.tombstones,
    formatBytes(status.memoryBytes),
    formatBytes(status.memoryBytesMax),
    formatBytes(status.logBytes),
    shown(status.durability),
    formatDuration(status.uptimeMs),
    shown(status.version),
  ];
}

function stateOf({ serving, damagedPartitions, leadMs = 0 }: NodeStatus): string {
  const state = serving ? 'serving' : 'not serving';
  const damage = damagedPartitions.length === 0 ? [] : [`${damagedPartitions.length} partitions damaged`];
  const lead = leadMs === 0 ? [] : [`time leads by ${formatDuration(leadMs)}`];
  return [state, ...damage, ...lead].join(', ');
}

function purgingLinesOf(answer: Answer): string[] {
  if (!('status' in answer) || answer.status.purging === undefined) return [];
  const { remainderBytes, blockers } = answer.status.purging;
  return blockers.map(({ id, reason, durationMs }) => {
    const duration = formatDuration(durationMs);
    const what =
      reason === 'left-out'
        ? `goes on without ${id} (away, ${duration}), which is rebuilt when it comes back`
        : `waits for ${id} (${reason}, ${duration}); deleted and expired records take ${formatBytes(remainderBytes)}`;
    return shown(`${answer.status.id}: purging ${what}`);
  });
}

function objectOf(answer: Answer): object {
  return 'status' in answer
    ? { endpoint: answer.endpoint, ...answer.status }
    : { endpoint: answer.endpoint, ...errorObjectOf(answer.error) };
}
