import { diagnose, type Finding, queueFindings, surveyQueues } from '@kv/doctor';
import { Queue } from '@kv/queue';
import type { Command } from 'commander';

import type { Act, CommandContext } from '../command.js';
import { exitCodes } from '../exit-code.js';
import {
  namesOf,
  namespaceOption,
  type NamespaceOptions,
  queueKeysOf,
  storeOf,
} from '../queue/queue-store.js';
import { shown } from '../terminal/format.js';

export function addDoctorCommand(program: Command, act: Act): void {
  program
    .command('doctor')
    .description(
      'check every node and job queue, and print what is wrong and what to do; exit code 3 if there is a problem',
    )
    .option(...namespaceOption)
    .action(
      act<NamespaceOptions>(async (context) => {
        const { client, io, out, global, signal } = context;
        const usage = () => client.usage?.({ signal });
        const findings = await diagnose({
          client,
          usage,
          queues: () => checkQueues(context),
          endpoints: global.endpoints,
          nowMs: io.nowMs,
          signal,
        });
        signal.throwIfAborted();
        const lines = findings.map(
          ({ severity, what, advice }) => `${severity}: ${shown(what)}\n  ${shown(advice)}`,
        );
        await out.line(
          global.json
            ? JSON.stringify(findings)
            : lines.join('\n') || 'All nodes are serving, and nothing is wrong.',
        );
        return findings.some(({ severity }) => severity === 'problem') ? exitCodes.failed : exitCodes.ok;
      }),
    );
}

/** Checks the queues that the user may read, for at most `--timeout-ms` in all. */
async function checkQueues(context: CommandContext<NamespaceOptions>): Promise<Finding[]> {
  const { client, global, options } = context;
  if (client.usage === undefined || client.namespace === undefined) return [];
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(global.timeoutMs)]);
  const survey = await surveyQueues({
    hasKeys: async () =>
      (await client.usage!({ prefix: queueKeysOf(context).prefix, signal })).total?.keys !== 0,
    names: () => namesOf({ ...context, signal }),
    statsOf: (name) => new Queue(storeOf(context), name).stats(),
    signal,
    timeoutMs: global.timeoutMs,
  });
  return queueFindings(survey, options.namespace);
}
