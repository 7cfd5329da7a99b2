import { valueBytesMax, type Version } from '@kv/client';
import { type Command, Option } from 'commander';

import { bytesOfArgument } from '../bytes.js';
import { type Act, base64Option, type CommandContext } from '../command.js';
import { UsageError } from '../errors.js';
import type { ExitCode } from '../exit-code.js';
import { readInput } from '../input.js';
import { ifVersionOption } from './key-version.js';
import { parseTtlMs } from './ttl-flag.js';
import { reportWrite, wantsPrevious, type WriteResultOptions } from './write-result.js';

interface PutCommandOptions extends WriteResultOptions {
  readonly ttlMs?: number;
  readonly file?: string;
  readonly ifAbsent?: true;
  readonly ifVersion?: Version;
  readonly keepTtl?: true;
}

const help = `
To change a value only if nobody else has changed it:

  kv get page --with-version
  kv put page "new text" --if-version 901943132160000-65537

A conditional write is linearizable, regardless of --consistency. If the
condition fails, standard error names the current version. --json prints
{"applied":true,"version":...} or {"applied":false,"current":...}, where current
is null if the key does not exist.`;

export function addPutCommand(program: Command, act: Act): void {
  program
    .command('put')
    .description(
      'store VALUE under KEY and print the version; the VALUE - reads standard input; put -- before a VALUE that begins with a dash',
    )
    .argument('<KEY>')
    .argument('[VALUE]')
    .option('--ttl-ms <ms>', 'the time to live; without it KEY never expires', parseTtlMs)
    .option('--file <FILE>', 'read VALUE from FILE; - means standard input')
    .addOption(
      new Option('--if-absent', 'write only if KEY does not exist; otherwise exit code 4').conflicts(
        'ifVersion',
      ),
    )
    .addOption(ifVersionOption())
    .addOption(
      new Option('--keep-ttl', 'with --if-version: keep the current expiry of KEY').conflicts('ttlMs'),
    )
    .option('--previous', 'print the replaced value, or the current value if the condition fails')
    .option(...base64Option)
    .addHelpText('after', help)
    .action(act(put));
}

async function put(
  context: CommandContext<PutCommandOptions>,
  keyArgument: string,
  valueArgument?: string,
): Promise<ExitCode> {
  const { client, options, signal } = context;
  const { ifAbsent = false, ifVersion, keepTtl, ttlMs, base64 = false } = options;
  if (keepTtl && ifVersion === undefined) throw new UsageError('--keep-ttl: it needs --if-version');
  const key = bytesOfArgument(keyArgument, { name: 'KEY', base64 });
  const value = await valueOf(valueArgument, context);
  const condition = ifVersion === undefined ? { ifAbsent } : { ifVersion, keepTtl };
  const result = await client.put(key, value, {
    ...condition,
    ttlMs,
    previous: wantsPrevious(context),
    signal,
  });
  return reportWrite(result, context, { isConditional: ifAbsent || ifVersion !== undefined });
}

/** Returns the value from the argument, a file or standard input. `--base64` applies only to the argument. */
async function valueOf(
  value: string | undefined,
  context: CommandContext<PutCommandOptions>,
): Promise<Uint8Array> {
  const { file, base64 = false } = context.options;
  if ((value === undefined) === (file === undefined)) {
    throw new UsageError(
      'VALUE: it is needed exactly once, as an argument, as - for standard input, or with --file',
    );
  }
  if (value !== undefined && value !== '-') return bytesOfArgument(value, { name: 'VALUE', base64 });
  return readInput(context, file, { name: 'VALUE', bytesMax: valueBytesMax });
}
