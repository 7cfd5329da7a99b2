import { diagnose } from '@kv/doctor';
import type { Command } from 'commander';

import type { Act } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { shown } from '../terminal/format.js';

export function addDoctorCommand(program: Command, act: Act): void {
  program
    .command('doctor')
    .description(
      'check every node, and print what is wrong and what to do; exit code 3 if there is a problem',
    )
    .action(
      act<object>(async ({ client, io, out, global, signal }) => {
        const usage = () => client.usage?.({ signal });
        const findings = await diagnose({
          client,
          usage,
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
