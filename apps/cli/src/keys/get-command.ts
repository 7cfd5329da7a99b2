import type { Command } from 'commander';

import { base64Of, bytesOfArgument, textOf } from '../bytes.js';
import { type Act, base64Option } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { formatVersion } from './key-version.js';
import { entryFields } from './write-result.js';

const help = `
The value is written unchanged to a pipe or a file, with a newline only after
text. On a terminal, control characters are escaped, and a binary value is shown
as base64:...`;

export function addGetCommand(program: Command, act: Act): void {
  program
    .command('get')
    .description('print the value of KEY; a binary value is written unchanged, without a newline')
    .argument('<KEY>')
    .option('--with-version', 'print the version on a line before the value, for --if-version')
    .option(...base64Option)
    .addHelpText('after', help)
    .action(
      act<{ base64?: boolean; withVersion?: boolean }>(
        async ({ client, out, err, options, global, signal }, key) => {
          const base64 = options.base64 === true;
          const entry = await client.getEntry(bytesOfArgument(key, { name: 'KEY', base64 }), { signal });
          if (entry === undefined) {
            if (global.json) await out.line(JSON.stringify({ found: false }));
            await err.line('not found');
            return exitCodes.notFound;
          }
          if (global.json) {
            await out.line(JSON.stringify({ found: true, ...entryFields(entry) }));
            return exitCodes.ok;
          }
          const { value, version } = entry;
          if (options.withVersion === true) await out.line(formatVersion(version));
          if (base64) await out.line(base64Of(value));
          else {
            await out.write(value);
            if (textOf(value) !== undefined) await out.write('\n');
          }
          return exitCodes.ok;
        },
      ),
    );
}
