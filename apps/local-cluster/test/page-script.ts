import { readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

import { nodeMain } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { cliMain, type Outcome, runCommand } from './run-command.js';

/** Runs the first script of a section of a page in bash. Only its ports, which end in 1, 2 and 3, are replaced. */
export async function runScriptOf(
  page: URL,
  heading: string,
  { cwd, env }: { readonly cwd: string; readonly env?: Readonly<Record<string, string>> },
): Promise<Outcome> {
  for (const [name, main] of Object.entries({ kv: cliMain, 'kv-node': nodeMain })) {
    await writeFile(join(cwd, name), `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`, {
      mode: 0o755,
    });
  }
  const text = await readFile(page, 'utf8');
  const [, script] = new RegExp(`## ${heading}\n.*?\`\`\`sh\n(.*?)\`\`\``, 's').exec(text)!;
  const tens = Math.ceil((await findFreePorts(14)) / 10);
  // The shell stops its nodes when it exits, and gives up waiting after 90 seconds.
  const guard = `set -e; trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT; sleep() { command sleep "$1"; [ $SECONDS -lt 90 ]; }\n`;
  return runCommand('bash', ['-c', guard + script!.replaceAll(/500[56]/g, String(tens))], {
    cwd,
    env: { ...env, PATH: `${cwd}${delimiter}${process.env['PATH']!}` },
  });
}
