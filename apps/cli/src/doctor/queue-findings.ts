/** Finds the job queues that need an operator. These findings are warnings, because a restart of the nodes need not wait for them. */
import { type Finding, messageOf, warning } from '@kv/doctor';
import { hasCode } from '@kv/errors';
import { Queue, type QueueStats } from '@kv/queue';

import type { CommandContext } from '../command.js';
import { namesOf, type NamespaceOptions, queueKeysOf, storeOf } from '../queue/queue-store.js';

type Context = CommandContext<NamespaceOptions>;

/** Checks the queues that the user may read, for at most `--timeout-ms` in all. */
export async function queueFindings(context: Context): Promise<Finding[]> {
  const { timeoutMs } = context.global;
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(timeoutMs)]);
  const findings: Finding[] = [];
  try {
    await Promise.race([collect({ ...context, signal }, findings), rejectionOf(signal)]);
  } catch (error) {
    if (hasCode(error, 'permission-denied')) return findings;
    const cause = signal.aborted ? `that takes more than ${timeoutMs} ms` : messageOf(error);
    const advice = 'Try again with a higher --timeout-ms, or see kv queue.';
    return [...findings, warning(`not all job queues were checked: ${cause}`, advice)];
  }
  return findings;
}

async function collect(context: Context, findings: Finding[]): Promise<void> {
  const { client, signal, options } = context;
  if (client.usage === undefined || client.namespace === undefined) return;
  // The first range makes every node sort all its keys, and keep them sorted. A cluster without queues is spared that.
  const { total } = await client.usage({ prefix: queueKeysOf(context).prefix, signal });
  if (total?.keys === 0) return;
  for await (const name of namesOf(context)) {
    const stats = await new Queue(storeOf(context), name).stats().catch((error: unknown) => {
      if (!hasCode(error, 'permission-denied')) throw error;
    });
    signal.throwIfAborted();
    if (stats !== undefined) findings.push(...findingsOfQueue(name, stats, options));
  }
}

function* findingsOfQueue(
  name: string,
  stats: QueueStats,
  { namespace }: NamespaceOptions,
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
