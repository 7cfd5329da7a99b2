import { Command, CommanderError, Option } from 'commander';

import { StartFailure } from '../errors.js';
import { defaultDataDirectory, type NodeOptions } from '../options.js';
import { openCheckedSources } from './mistakes.js';
import { type LogLevel, mayBeRepeated, type Setting, settings } from './settings.js';
import { formatSources, type LookUp, type Sources } from './sources.js';

export interface NodeConfiguration {
  readonly options: NodeOptions;
  readonly logLevel: LogLevel;
}

export type CommandLine =
  | { readonly kind: 'run'; readonly configuration: NodeConfiguration }
  /** The caller prints the text and exits. This answers `--help`, `--version` and `--print-config`. */
  | { readonly kind: 'answer'; readonly text: string }
  /** The caller prints the problem, and exits with the code for wrong usage. */
  | { readonly kind: 'refused'; readonly problem: string }
  /** The configuration file could not be read this time. The caller prints the problem, and exits with the code for a failure. */
  | { readonly kind: 'failed'; readonly problem: string };

export interface CommandLineInput extends Omit<Sources, 'flags'> {
  /** The arguments, without the names of the interpreter and the script. */
  readonly argv: readonly string[];
  readonly version: string;
}

const helpNotes = `
Each flag can also be an environment variable: --data-dir is KV_DATA_DIR.
A flag overrides the environment, which overrides the file of --config.
An empty variable, and null in the file, count as unset.
Paths in the file are relative to the file.

BYTES may have a unit. K, M, G and T are powers of 1000, and KiB to TiB are
powers of 1024. Write an IPv6 host in brackets: node1@[2001:db8::1]:50051.`;

export function readCommandLine({ argv, version, ...sources }: CommandLineInput): CommandLine {
  const output: string[] = [];
  const command = describeCommand(version, (text) => output.push(text));
  try {
    command.parse(argv, { from: 'user' });
    const lookUp = openCheckedSources({ ...sources, flags: command.opts() });
    const configuration = configurationFrom(lookUp);
    const isPrinted = command.getOptionValue('printConfig') === true;
    return isPrinted
      ? { kind: 'answer', text: formatSources(lookUp, sources.readFile) }
      : { kind: 'run', configuration };
  } catch (error) {
    if (error instanceof StartFailure)
      return { kind: error.reason === 'system' ? 'failed' : 'refused', problem: error.message };
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { kind: 'answer', text: output.join('') };
    // The value of a mistyped flag may be a secret, and so may a word that only begins with a dash.
    const problem = error.message.replace(/(unknown option '(?:--[^=]{0,40}|-.)).*'$/s, "$1'");
    return { kind: 'refused', problem: problem.replace(/^error: /, '') };
  }
}

function describeCommand(version: string, write: (text: string) => void): Command {
  const command = new Command('kv-node')
    .description('Runs one node of a kv cluster.')
    .addHelpText('after', helpNotes)
    .version(version, '--version', 'print the version')
    .helpOption('--help', 'print this text')
    .option('--config <FILE>', 'YAML or JSON file whose keys are these flags without the dashes')
    .option('--print-config', 'print each setting and where it came from')
    .allowExcessArguments(false)
    .showSuggestionAfterError(false)
    .configureOutput({ writeOut: write, writeErr: () => undefined })
    .exitOverride();
  for (const { flag, placeholder, description, byDefault } of Object.values(settings)) {
    const text = byDefault === undefined ? description : `${description} (default: ${byDefault})`;
    const option =
      placeholder === 'BOOLEAN'
        ? new Option(`--${flag} [${placeholder}]`, text).preset('true')
        : new Option(`--${flag} <${placeholder}>`, text);
    if (mayBeRepeated(placeholder))
      option.argParser((value, before?: string) => (before === undefined ? value : `${before},${value}`));
    option.attributeName = () => flag;
    command.addOption(option);
  }
  return command;
}

type SettingValue<S> = S extends Setting<infer Value> ? Value : never;

function configurationFrom(lookUp: LookUp): NodeConfiguration {
  const read = (setting: Setting<unknown>): unknown => {
    const given = lookUp(setting);
    if (given === undefined) return undefined;
    const parsed = setting.parse(given.text);
    if ('value' in parsed) return parsed.value;
    throw new StartFailure('usage', `${given.source}: ${parsed.problem}`);
  };
  const all = Object.fromEntries(
    Object.entries(settings).map(([name, setting]) => [name, read(setting)]),
  ) as { readonly [Name in keyof typeof settings]: SettingValue<(typeof settings)[Name]> | undefined };
  const { checkpointIntervalS, logLevel = 'info', ...rest } = all;
  const options = {
    ...rest,
    dataDirectory: rest.dataDirectory ?? defaultDataDirectory(rest.id),
    snapshotIntervalMs: checkpointIntervalS === undefined ? undefined : checkpointIntervalS * 1_000,
  };
  if (options.peers !== undefined && options.join !== undefined) {
    throw new StartFailure('usage', '--join: expected either --peers or --join, got both');
  }
  return { options, logLevel };
}
