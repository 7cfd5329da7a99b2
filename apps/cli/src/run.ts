import { createOutput, refuseSecondSelectors } from '@kv/cli-core';
import { resolveEndpoints } from '@kv/client';
import { Command, CommanderError } from 'commander';

import { refuseReplacedBytes } from './bytes.js';
import { type Act, type ActOffline, addGlobalOptions, givenEndpointsOf, globalOptionsOf } from './command.js';
import { addCommitCommand } from './keys/commit-command.js';
import { addDeleteCommand } from './keys/delete-command.js';
import { addBackupCommand } from './backup/backup-command.js';
import { addDoctorCommand } from './doctor/doctor-command.js';
import { errorLineOf } from './error-line.js';
import { exitCodeOf } from './errors.js';
import { type ExitCode, exitCodes } from './exit-code.js';
import { addExplainCommand } from './cluster/explain-command.js';
import { addExportCommand } from './records/export-command.js';
import { addGetCommand } from './keys/get-command.js';
import { addImportCommand } from './import-command.js';
import { addIncrementCommand } from './keys/increment-command.js';
import type { CliIo } from './io.js';
import { addLockCommand } from './lock/lock-command.js';
import { addNodeCommands } from './members/node-commands.js';
import { addRecoverCommand } from './members/recover-command.js';
import { addPutCommand } from './keys/put-command.js';
import { addQueueCommands } from './queue/queue-commands.js';
import { addRingCommand } from './cluster/ring-command.js';
import { addScanCommand } from './keys/scan-command.js';
import { addCertsCommand } from './security/certs-command.js';
import { addSecurityOptions, securityOptionsOf } from './security/security-options.js';
import { addUsersCommand } from './security/users-command.js';
import { addStatusCommand } from './cluster/status-command.js';
import { addStorageCommand } from './storage/storage-command.js';
import { addTopCommand, addUsageCommand } from './cluster/usage-commands.js';
import { softwareVersion } from './version.js';
import { addWatchCommand } from './keys/watch-command.js';

const commands = [
  addPutCommand,
  addGetCommand,
  addDeleteCommand,
  addIncrementCommand,
  addCommitCommand,
  addLockCommand,
  addQueueCommands,
  addScanCommand,
  addWatchCommand,
  addStatusCommand,
  addUsageCommand,
  addTopCommand,
  addRingCommand,
  addNodeCommands,
  addRecoverCommand,
  addExplainCommand,
  addDoctorCommand,
  addImportCommand,
  addExportCommand,
  addBackupCommand,
];

/**
 * Runs the `kv` command, and resolves to its exit code.
 *
 * @param argv the arguments after the command's name
 * @example
 * const exitCode = await run(['get', 'greeting'], systemIo(new AbortController().signal));
 */
export async function run(argv: readonly string[], io: CliIo): Promise<ExitCode> {
  const out = createOutput(io.stdout, io.env);
  const err = createOutput(io.stderr, io.env);
  const stop = new AbortController();
  const { signal } = stop;
  const onInterrupt = (): void => stop.abort(new Error('interrupted'));
  if (io.signal.aborted) onInterrupt();
  io.signal.addEventListener('abort', onInterrupt);
  out.broken.catch((error: unknown) => stop.abort(error));

  let exitCode: ExitCode = exitCodes.ok;
  const actOffline: ActOffline = (handler) =>
    async function (this: Command, ...given) {
      const global = globalOptionsOf(this, io.env);
      const context = { io, argv, global, options: this.opts<never>(), out, err, signal };
      exitCode = await handler(context, ...(given.slice(0, -2) as string[]));
    };
  const act: Act = (handler) =>
    async function (this: Command, ...given) {
      const global = globalOptionsOf(this, io.env);
      const { endpoints, ...security } = resolveEndpoints(
        givenEndpointsOf(this, io.env),
        await securityOptionsOf(this, io),
      );
      const client = io.connect(endpoints, {
        keyEncoding: 'binary',
        valueEncoding: 'binary',
        consistency: global.consistency,
        timeoutMs: global.timeoutMs,
        ...security,
      });
      try {
        const context = {
          io,
          argv,
          client,
          tls: security.tls,
          global,
          options: this.opts<never>(),
          out,
          err,
          signal,
        };
        exitCode = await handler(context, ...(given.slice(0, -2).flat() as string[]));
      } finally {
        await client.close();
      }
    };

  const program = programOf({ act, actOffline }, io);
  program.hook('preAction', () => refuseReplacedBytes(argv));
  try {
    await program.parseAsync(argv, { from: 'user' });
    // A full disk may show only now.
    await out.flushed();
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.ok : exitCodes.usage;
    const failed = exitCodeOf(error);
    if (failed !== exitCodes.ok) {
      const isJson = program.opts<{ json?: boolean }>().json === true;
      await err.line(errorLineOf(error, { isJson })).catch(() => undefined);
    }
    return failed;
  } finally {
    io.signal.removeEventListener('abort', onInterrupt);
  }
}

function programOf(
  { act, actOffline }: { readonly act: Act; readonly actOffline: ActOffline },
  io: CliIo,
): Command {
  const program = new Command('kv')
    .description('Reads and writes a kv cluster.')
    .version(softwareVersion())
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void io.stdout.write(text),
      writeErr: (text) => void io.stderr.write(text),
      // The value of an unknown option, as in `--token=…`, may be a secret.
      outputError: (text, write) => write(text.replace(/(unknown option '--[^=']*)=.*'(?=\n)/s, "$1'")),
    })
    .configureHelp({ showGlobalOptions: true })
    .showHelpAfterError('(run kv --help for usage)')
    .addHelpText(
      'after',
      '\nExit codes: 0 done, 1 not found, 2 wrong usage, 3 failed, 4 refused by a condition or a held lock.',
    );
  addGlobalOptions(program);
  addSecurityOptions(program);
  for (const add of commands) add(program, act, actOffline);
  for (const add of [addCertsCommand, addUsersCommand, addStorageCommand]) add(program, actOffline);
  refuseSecondSelectors(program);
  return program;
}
