/** Finds the job queues that need an operator. These findings are warnings, because a restart of the nodes need not wait for them. */
import { hasCode } from '@kv/errors';

import { type Finding, warning } from './finding.js';
import { messageOf } from './format.js';

/** The part of a queue's `stats()` that the findings need. */
export interface QueueState {
  readonly isPaused: boolean;
  readonly hasDueJobs: boolean;
  readonly dead: number;
  readonly workers: readonly unknown[];
}

export interface QueuePorts<Stats> {
  /** Returns whether any key has the prefix of all queues. It must not make a range. */
  hasKeys(): Promise<boolean>;
  names(): AsyncIterable<string> | Promise<AsyncIterable<string>>;
  statsOf(name: string): Promise<Stats>;
  /** Aborts after `timeoutMs`. */
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

export interface QueueSurvey<Stats> {
  readonly queues: ReadonlyMap<string, Stats>;
  /** Says why queues may be missing. */
  readonly failure?: string | undefined;
}

/** Reads the queues that the user may read, until the signal aborts. It never rejects. */
export async function surveyQueues<Stats>(ports: QueuePorts<Stats>): Promise<QueueSurvey<Stats>> {
  const { signal, timeoutMs } = ports;
  const queues = new Map<string, Stats>();
  try {
    await Promise.race([collect(ports, queues), rejectionOf(signal)]);
  } catch (error) {
    if (hasCode(error, 'permission-denied')) return { queues };
    return { queues, failure: signal.aborted ? `that takes more than ${timeoutMs} ms` : messageOf(error) };
  }
  return { queues };
}

export function queueFindings({ queues, failure }: QueueSurvey<QueueState>, namespace?: string): Finding[] {
  const findings = [...queues].flatMap(([name, stats]) => [...findingsOfQueue(name, stats, namespace)]);
  if (failure === undefined) return findings;
  const advice = 'Run `kv doctor` with a higher --timeout-ms, or see `kv queue`.';
  return [...findings, warning(`not all job queues were checked: ${failure}`, advice)];
}

async function collect<Stats>(ports: QueuePorts<Stats>, queues: Map<string, Stats>): Promise<void> {
  // The first range makes every node sort all its keys, and keep them sorted. A cluster without queues is spared that.
  if (!(await ports.hasKeys())) return;
  for await (const name of await ports.names()) {
    const stats = await ports.statsOf(name).catch((error: unknown) => {
      if (!hasCode(error, 'permission-denied')) throw error;
    });
    ports.signal.throwIfAborted();
    if (stats !== undefined) queues.set(name, stats);
  }
}

function* findingsOfQueue(
  name: string,
  stats: QueueState,
  namespace: string | undefined,
): Generator<Finding> {
  const flag = namespace === undefined ? '' : ` --namespace=${quoted(namespace)}`;
  const command = (verb: string) =>
    `\`kv queue ${verb}${flag} ${name.startsWith('-') ? '-- ' : ''}${quoted(name)}\``;
  if (stats.isPaused)
    yield warning(`the queue ${name} is paused`, `To let its jobs run, use ${command('resume')}.`);
  if (stats.hasDueJobs && stats.workers.length === 0)
    yield warning(
      `the queue ${name} has due jobs and no worker`,
      `Start a worker. ${command('jobs')} lists the jobs.`,
    );
  if (stats.dead > 0)
    yield warning(
      `the queue ${name} has dead jobs`,
      `${command('dead')} shows their errors. After mending the cause, use ${command('retry --all')}.`,
    );
}

/** Quotes a word for a shell, because operators paste the advice. */
function quoted(word: string): string {
  return /^[\w.:/-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

function rejectionOf(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
}
