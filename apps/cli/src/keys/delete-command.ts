import type { Version } from '@kv/client';
import type { Command } from 'commander';

import { bytesOfArgument, printable } from '../bytes.js';
import { type Act, base64Option, type CommandContext } from '../command.js';
import { confirmed } from '../terminal/confirmed.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { checkWildcard } from '../records/prefix.js';
import { ifVersionOption } from './key-version.js';
import { reportWrite, wantsPrevious, type WriteResultOptions } from './write-result.js';

interface DeleteOptions extends WriteResultOptions {
  readonly prefix?: string;
  readonly yes?: boolean;
  readonly ifVersion?: Version;
}

export function addDeleteCommand(program: Command, act: Act): void {
  program
    .command('delete')
    .description(
      'delete KEY and print the version of the delete, or delete all keys with a prefix; a missing key is not an error',
    )
    .argument('[KEY]')
    .option(
      '--prefix <P>',
      'delete every key that begins with P, and print the count; asks first on a terminal',
    )
    .option('--yes', 'do not ask for confirmation')
    .addOption(ifVersionOption().conflicts('prefix'))
    .option('--previous', 'print the deleted value, or the current value if the condition fails')
    .option(...base64Option)
    .action(
      act<DeleteOptions>((context, key?: string) => {
        const { prefix } = context.options;
        if (key !== undefined && prefix === undefined) return deleteKey(context, key);
        if (key === undefined && prefix !== undefined) return deletePrefix(context, prefix);
        throw new UsageError('delete: either KEY or --prefix is needed');
      }),
    );
}

async function deleteKey(context: CommandContext<DeleteOptions>, key: string): Promise<ExitCode> {
  const { client, options, signal } = context;
  const { ifVersion, base64 = false } = options;
  const bytes = bytesOfArgument(key, { name: 'KEY', base64 });
  const shared = { previous: wantsPrevious(context), signal };
  const result = await (ifVersion === undefined
    ? client.delete(bytes, shared)
    : client.delete(bytes, { ...shared, ifVersion }));
  return reportWrite(result, context, { isConditional: ifVersion !== undefined });
}

async function deletePrefix(context: CommandContext<DeleteOptions>, argument: string): Promise<ExitCode> {
  const { client, options, out, global, signal } = context;
  const prefix = bytesOfArgument(argument, { name: '--prefix', base64: options.base64 === true });
  // An empty prefix is refused, because it may come from a shell variable that was never set.
  if (prefix.length === 0)
    throw new UsageError('--prefix must not be empty, because that would delete every key');
  await checkWildcard(context);
  const question = async (): Promise<string> => {
    let count = 0;
    for await (const key of client.keys({ prefix, signal })) count += key.length > 0 ? 1 : 0;
    return `delete ${count} keys that begin with ${printable(prefix)}?`;
  };
  if (options.yes !== true && !(await confirmed(context, question))) return exitCodes.failed;
  const deleted = await client.clear({ prefix, signal });
  await out.line(global.json ? JSON.stringify({ deleted }) : `deleted ${deleted}`);
  return exitCodes.ok;
}
