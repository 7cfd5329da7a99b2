import { formatTable } from '@kv/cli-core';
import { wholeNumber } from '@kv/cli-core/whole-number';
import type { ClusterDescription, NodeStatus } from '@kv/client';
import { type Answer, answerOf, ask, askMembers } from '@kv/doctor';
import { isKvError, KvError } from '@kv/errors';
import { type Command, Option } from 'commander';

import type { Act, CommandContext } from '../command.js';
import { errorObjectOf, messageOf, sentenceOf } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatBytes, formatDuration, formatTime, shown } from '../terminal/format.js';
import { changeLineOf } from '../members/follow-change.js';

type Context = CommandContext<{ readonly all?: boolean; readonly watch?: number }>;

/** The result of asking each node for its status once. */
interface Survey {
  readonly answers: readonly Answer[];
  /** The cluster is undefined if it is not needed, or if no endpoint described it. */
  readonly cluster?: ClusterDescription;
  /** Why `--all` shows only the endpoints. */
  readonly failure?: KvError;
}

const help = `
With --all, each node is asked at its own address. "no answer, but up for its
peers" means that the node runs, but this machine cannot reach it. ROUND TRIPS
shows the shortest recent round trip to each other node, or their range if there
are more than eight.

--json prints an array with one object for each line.`;

export function addStatusCommand(program: Command, act: Act): void {
  program
    .command('status')
    .description(
      'show the state and metrics of each endpoint; exit code 3 if one does not answer or does not serve',
    )
    .option(
      '--all',
      'show every node of the cluster instead, including those that are down, and their round trips',
    )
    .addOption(
      new Option('--watch [seconds]', 'repeat at this interval until Ctrl-C')
        .preset('2')
        .argParser(wholeNumber({ min: 1, max: 3_600 })),
    )
    .addHelpText('after', help)
    .action(
      act(async (context: Context) => {
        if (context.options.watch !== undefined) return repeat(context.options.watch * 1_000, context);
        const survey = await takeSurvey(context);
        await print(survey, context);
        const allServe = survey.answers.every((answer) => 'status' in answer && answer.status.serving);
        return allServe && survey.failure === undefined ? exitCodes.ok : exitCodes.failed;
      }),
    );
}

/**
 * Repeats the status until the user interrupts. A terminal shows only the latest table, and a pipe gets one after the
 * other.
 */
async function repeat(intervalMs: number, context: Context): Promise<ExitCode> {
  const { io, out, global, signal } = context;
  for (;;) {
    const survey = await takeSurvey(context);
    if (signal.aborted) return exitCodes.ok;
    if (!global.json) {
      await out.erase('screen');
      await out.line(formatTime(io.nowMs()));
    }
    await print(survey, context);
    await io.sleep(intervalMs, signal).catch(() => undefined);
  }
}

async function takeSurvey(context: Context): Promise<Survey> {
  const { client, global, options, signal } = context;
  const answers = await Promise.all(global.endpoints.map((endpoint) => ask(endpoint, context)));
  const isAll = options.all === true;
  if ((global.json && !isAll) || !answers.some((answer) => 'status' in answer)) return { answers };
  try {
    const cluster = await client.describe({ signal });
    return { cluster, answers: isAll ? await askMembers(cluster, answers, context) : answers };
  } catch (error) {
    if (!isAll) return { answers };
    const message = `only the endpoints are shown, because none listed the cluster's nodes: ${messageOf(error)}`;
    return { answers, failure: new KvError(isKvError(error) ? error.code : 'unavailable', message) };
  }
}

async function print(
  { answers, cluster, failure }: Survey,
  { out, err, global, options }: Context,
): Promise<void> {
  if (global.json) {
    await out.line(JSON.stringify(answers.map(objectOf)));
    if (failure !== undefined) await err.line(JSON.stringify(errorObjectOf(failure)));
    return;
  }
  const showsRoundTrips = options.all === true;
  const rows = answers.map((answer) => [
    ...rowOf(answer),
    ...(showsRoundTrips ? roundTripCellOf(answer) : []),
  ]);
  await out.line(formatTable(showsRoundTrips ? [...header, 'ROUND TRIPS'] : header, rows));
  for (const line of answers.flatMap(mergingLinesOf)) await out.line(line);
  for (const line of answers.flatMap(purgingLinesOf)) await out.line(line);
  for (const line of answers.flatMap(evictionLinesOf)) await out.line(line);
  const change = cluster && changeLineOf(cluster);
  if (change !== undefined) await out.line(change);
  for (const answer of answers) if ('error' in answer) await err.line(sentenceOf(answer.error));
  if (failure !== undefined) await err.line(sentenceOf(failure));
  // The hint goes to standard error, because scripts read the table.
  if (cluster?.members.some((member) => answerOf(member, cluster, answers) === undefined) === true) {
    await err.line(
      `Not all of the ${cluster.members.length} nodes are shown. kv status --all shows every node.`,
    );
  }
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
  if (!('status' in answer)) {
    const { endpoint, member } = answer;
    // If the member's peers reach it, the fault lies between this machine and the member.
    const state = member?.state === 'up' ? 'no answer, but up for its peers' : 'no answer';
    return [shown(endpoint), shown(member?.id ?? '-'), state];
  }
  const { status } = answer;
  return [
    shown(answer.endpoint),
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

function stateOf({ serving, sick, damagedPartitions, leadMs = 0 }: NodeStatus): string {
  const state = serving ? `serving${sick === true ? ', but sick' : ''}` : 'not serving';
  const damage = damagedPartitions.length === 0 ? [] : [`${damagedPartitions.length} partitions damaged`];
  const lead = leadMs === 0 ? [] : [`time leads by ${formatDuration(leadMs)}`];
  return [state, ...damage, ...lead].join(', ');
}

/** The round trips to more members than this are shown as a range, which keeps the lines of a large cluster readable. */
const namedRoundTripsMax = 8;

function roundTripCellOf(answer: Answer): string[] {
  if (!('status' in answer)) return [];
  const { roundTrips = [] } = answer.status;
  if (roundTrips.length === 0) return ['-'];
  if (roundTrips.length <= namedRoundTripsMax)
    return [shown(roundTrips.map(({ id, roundTripMs }) => `${id} ${roundTripMs} ms`).join(', '))];
  const timesMs = roundTrips.map(({ roundTripMs }) => roundTripMs);
  return [`${Math.min(...timesMs)} to ${Math.max(...timesMs)} ms`];
}

function mergingLinesOf(answer: Answer): string[] {
  if (!('status' in answer) || answer.status.merging === undefined) return [];
  const { kind, partitionsDone: done, partitionsLeft: left, leftMs } = answer.status.merging;
  const time = leftMs === undefined ? '' : `, about ${formatDuration(leftMs)} left`;
  return [shown(`${answer.status.id}: ${kind} at ${done} of ${done + left} partitions${time}`)];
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

function evictionLinesOf(answer: Answer): string[] {
  if (!('status' in answer) || answer.status.eviction === undefined) return [];
  const { prefixes, evictedKeys, isExhausted, doPrefixesDiffer = false } = answer.status.eviction;
  const obstacle = doPrefixesDiffer
    ? 'the nodes name different prefixes'
    : 'other keys leave the cache no room';
  const exhausted = isExhausted ? `; ${obstacle}` : '';
  return [shown(`${answer.status.id}: evicted ${evictedKeys} keys under ${prefixes.join(', ')}${exhausted}`)];
}

function objectOf(answer: Answer): object {
  const { endpoint, member } = answer;
  return 'status' in answer
    ? { endpoint, ...answer.status, member }
    : { endpoint, id: member?.id, ...errorObjectOf(answer.error), member };
}
