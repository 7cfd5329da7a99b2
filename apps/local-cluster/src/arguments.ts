import { wholeNumber } from '@kv/cli-core/whole-number';
import { Command } from 'commander';

import type { LocalClusterOptions } from './options.js';

/** Describes how the command was called, so that it can print commands that work in the same place. */
export interface Invocation {
  /** This command, as the user types it. */
  readonly command: string;
  /** The kv command, as the user types it in the same folder. It is undefined if the command was not found. */
  readonly kvCommand: string | undefined;
  readonly dataDirectory: string;
}

interface Flags {
  readonly nodes: number;
  readonly basePort: number;
  readonly dataDir: string;
  readonly httpPort: number;
  readonly http: boolean;
  readonly evictPrefix?: readonly string[];
  readonly quota?: readonly string[];
  readonly redisPort?: number;
  readonly keyPrefix?: string;
  readonly allowNonAtomic?: true;
}

const help = `
If a node dies, the end of its log is printed, and the others keep running. Exit
codes: 0 stopped by Ctrl-C or SIGTERM, 1 no node is left, 2 wrong usage.`;

/**
 * Parses the command line. For `--help` or a usage error, it prints the text and ends the process.
 * @param words The arguments, without the paths of Node and of the script.
 */
export function parseArguments(words: readonly string[], invocation: Invocation): LocalClusterOptions {
  const command = new Command(invocation.command)
    .description('Starts a cluster of node processes on 127.0.0.1 and keeps it running until Ctrl-C.')
    .option('--nodes <count>', 'how many nodes', wholeNumber({ min: 0 }), 3)
    .option(
      '--base-port <port>',
      'port of the first node; the others follow',
      wholeNumber({ min: 0 }),
      50_051,
    )
    .option('--data-dir <directory>', 'where the nodes keep their data', invocation.dataDirectory)
    .option(
      '--http-port <port>',
      'port of the first node for the console and metrics; 0 = 8051 with the default base port, else free ports',
      wholeNumber({ min: 0 }),
      0,
    )
    .option(
      '--evict-prefix <prefix>',
      'evict unused keys with this prefix when memory runs short; may be repeated',
      repeated,
    )
    .option('--quota <prefix=bytes>', 'limit the memory of a prefix on each node; may be repeated', repeated)
    .option('--no-http', 'do not serve the console and metrics')
    .option(
      '--redis-port <port>',
      'also start a gateway for Redis clients there; 0 = a free port',
      wholeNumber({ min: 0 }),
    )
    .option('--key-prefix <text>', "store that gateway's databases under this prefix, such as redis:")
    .option(
      '--allow-non-atomic',
      'let that gateway store large MSETs, MULTIs and scripts in parts, and flush all keys',
    )
    .argument('[words...]')
    .usage('[options]')
    .addHelpText('after', help)
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error: /, '')) })
    .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
  command.parse(words, { from: 'user' });
  if (command.args.length > 0) command.error(bareWord(command.args, invocation));
  const {
    nodes,
    basePort,
    dataDir,
    httpPort,
    http,
    redisPort,
    keyPrefix,
    allowNonAtomic,
    evictPrefix,
    quota,
  } = command.opts<Flags>();
  if (allowNonAtomic && redisPort === undefined) command.error('--allow-non-atomic needs --redis-port');
  if (keyPrefix !== undefined && redisPort === undefined) command.error('--key-prefix needs --redis-port');
  const redis = redisPort === undefined ? undefined : { port: redisPort, keyPrefix, allowNonAtomic };
  return {
    nodes,
    basePort,
    dataDirectory: dataDir,
    httpPort: http ? httpPort : undefined,
    redis,
    evictPrefixes: evictPrefix,
    quotas: quota,
  };
}

/** npm keeps options for itself and passes on only what follows them, unless `--` stands before. */
function bareWord(words: readonly string[], { command }: Invocation): string {
  const advice = command.endsWith(' --') ? 'add `--` before the options, as in' : 'options have names, as in';
  return `unexpected "${words.join(' ')}": ${advice}: ${command} --nodes 5`;
}

function repeated(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}
