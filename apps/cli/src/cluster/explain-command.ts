import { formatTable } from '@kv/cli-core';
import { type ReplicaExplanation, versionDate } from '@kv/client';
import type { Command } from 'commander';

import { bytesOfArgument } from '../bytes.js';
import { type Act, base64Option } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { formatVersion } from '../keys/key-version.js';
import { formatTime, shown } from '../terminal/format.js';

export function addExplainCommand(program: Command, act: Act): void {
  program
    .command('explain')
    .description("show each replica's version of KEY, which one wins, and why; repairs nothing")
    .argument('<KEY>')
    .option(...base64Option)
    .action(
      act<{ base64?: boolean }>(async ({ client, out, options, global, signal }, key) => {
        const bytes = bytesOfArgument(key, { name: 'KEY', base64: options.base64 === true });
        const explanation = await client.explain(bytes, { signal });
        const { partition, replicas, verdict } = explanation;
        const lines = [`partition ${partition}`, formatTable(header, replicas.map(rowOf)), shown(verdict)];
        await out.line(global.json ? JSON.stringify(explanation) : lines.join('\n'));
        return exitCodes.ok;
      }),
    );
}

const header = ['OWNER', 'HOLDS', 'WINS', 'VERSION', 'WRITTEN', 'BY', 'BYTES', 'EXPIRES'];

function rowOf({
  member,
  state,
  wins,
  version,
  issuedBy,
  valueBytes,
  expiresAtMs,
}: ReplicaExplanation): (string | number)[] {
  if (version === undefined) return [shown(member), shown(state)];
  return [
    shown(member),
    shown(state),
    wins ? 'yes' : 'no',
    formatVersion(version),
    versionDate(version).toISOString(),
    shown(issuedBy),
    valueBytes,
    expiresAtMs === 0 ? '-' : formatTime(expiresAtMs),
  ];
}
