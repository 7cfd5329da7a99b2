import { escapedLines, type Output } from '@kv/cli-core';
import { wholeNumber } from '@kv/cli-core/whole-number';
import {
  type ConsistencyLevel,
  type SecurityOptions,
  consistencyLevels,
  parseEndpoints,
  timeoutMsDefault,
  withoutSecrets,
} from '@kv/client';
import { type Command, Option } from 'commander';

import type { ExitCode } from './exit-code.js';
import type { CliClient, CliIo } from './io.js';

/** Options that every command takes. */
export interface GlobalOptions {
  readonly endpoints: readonly string[];
  readonly consistency: ConsistencyLevel | undefined;
  readonly timeoutMs: number;
  readonly json: boolean;
}

/** The context of a command that needs no cluster. */
export interface OfflineContext<Options = object> {
  readonly io: CliIo;
  /** The command line as it was given. */
  readonly argv: readonly string[];
  readonly global: GlobalOptions;
  readonly options: Options;
  readonly out: Output;
  readonly err: Output;
  /** Aborts when the user interrupts or the reader of the output goes away. */
  readonly signal: AbortSignal;
}

/** The context of a command that talks to a cluster. */
export interface CommandContext<Options = object> extends OfflineContext<Options> {
  readonly client: CliClient;
  /** The TLS settings of `client`. */
  readonly tls?: SecurityOptions['tls'];
}

/**
 * Turns a handler into an action of commander. The handler gets the arguments in order, and an optional one may be
 * undefined.
 */
export type Act = <Options>(
  handler: (context: CommandContext<Options>, ...given: string[]) => Promise<ExitCode>,
) => (this: Command, ...given: unknown[]) => Promise<void>;

/** Turns the handler of a command that needs no cluster into an action of commander. */
export type ActOffline = <Options>(
  handler: (context: OfflineContext<Options>, ...given: string[]) => Promise<ExitCode>,
) => (this: Command, ...given: unknown[]) => Promise<void>;

const endpointsDefault = '127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053';

interface ParsedGlobals {
  readonly endpoints?: string;
  readonly consistency: ConsistencyLevel | undefined;
  readonly timeoutMs: number;
  readonly json?: boolean;
}

export function addGlobalOptions(program: Command): void {
  // Commander quotes the arguments that it refuses, and a script may have taken them from a file.
  const output = { ...program.configureOutput() };
  program.configureOutput({ writeErr: (text) => output.writeErr?.(escapedLines(withoutSecrets(text))) });
  program
    .option(
      '--endpoints <list>',
      `the nodes to contact, as host:port,... or a kv:// or kvs:// URL (env KV_ENDPOINTS; default ${endpointsDefault})`,
    )
    .addOption(
      new Option(
        '--consistency <level>',
        'how many replicas must answer (default: linearizable for puts and deletes, quorum for reads and imports)',
      ).choices(consistencyLevels),
    )
    .option(
      '--timeout-ms <ms>',
      'the timeout of one operation, retries included',
      wholeNumber({ min: 1 }),
      timeoutMsDefault,
    )
    .option('--json', 'print output and errors as JSON');
}

export function globalOptionsOf(command: Command, env: CliIo['env']): GlobalOptions {
  const { consistency, timeoutMs, json = false } = command.optsWithGlobals<ParsedGlobals>();
  return { endpoints: parseEndpoints(givenEndpointsOf(command, env)), consistency, timeoutMs, json };
}

/** Returns the endpoints as the user gave them, which may be a URL with a token. */
export function givenEndpointsOf(command: Command, env: CliIo['env']): string {
  return command.optsWithGlobals<ParsedGlobals>().endpoints ?? (env['KV_ENDPOINTS'] || endpointsDefault);
}

export const base64Option = ['--base64', 'KEY and VALUE are given, and printed, as base64'] as const;

export const progressOption = [
  '--progress',
  'without a terminal, print the progress every ten seconds',
] as const;

export interface ProgressOptions {
  readonly progress?: boolean;
}
