import { diagnose } from '@kv/doctor';
import type { Command } from 'commander';

import type { Act } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { namespaceOption, type NamespaceOptions } from '../queue/queue-store.js';
import { shown } from '../terminal/format.js';
import { queueFindings } from './queue-findings.js';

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
          queues: () => queueFindings(context),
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
