import { constants } from 'node:os';

import { wholeNumber } from '@kv/cli-core/whole-number';
import type { Lock } from '@kv/client';
import { hasCode } from '@kv/errors';
import { type Command, Option } from 'commander';

import { bytesOfArgument, printable } from '../bytes.js';
import type { Act, CommandContext } from '../command.js';
import { CannotRunError, sentenceOf, UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { isInForeground } from './process-tree.js';
import { runCommand } from './run-command.js';

interface LockCommandOptions {
  readonly ttlMs?: number;
  readonly minHoldMs?: number;
  readonly permits?: number;
  readonly label?: string;
  readonly wait: boolean;
  readonly waitMs?: number;
  readonly base64?: boolean;
}

type LockContext = CommandContext<LockCommandOptions>;

/** The longest delay that a timer of Node.js takes. */
const delayMsMax = 2 ** 31 - 1;

/** The labels only improve a message, so `kv` does not wait long for them. */
const labelsWaitMs = 1_000;

const help = `
COMMAND runs without a shell, so use sh -c for pipes. It gets the standard
streams of kv, and the fencing token in KV_LOCK_TOKEN. With --permits, tokens
rise for each permit, whose number is in KV_LOCK_PERMIT.

To run a cron job on only one of several machines:

  kv lock NAME --no-wait --min-hold-ms 30000 -- COMMAND

--min-hold-ms also keeps the lock if COMMAND fails or kv is killed, but not if
COMMAND cannot be started.

kv keeps the lock until COMMAND has ended, and passes signals on:

  - SIGINT, SIGQUIT, SIGUSR1 and SIGUSR2 go to COMMAND. After Ctrl-C, kv
    releases the lock and dies of SIGINT, so a calling script stops too.
  - SIGHUP goes to COMMAND if a standard stream is a terminal.
  - SIGTERM goes to COMMAND and its descendants.
  - If the lock is lost or kv is killed, they all get SIGTERM, and SIGKILL
    750 ms later.

If a signal ends COMMAND, its descendants get SIGTERM, and kv keeps the lock
until they have ended. After SIGINT, SIGQUIT or SIGHUP they first get three
seconds. If kv is paused, or is killed together with its guard process, COMMAND
can outlive the lock.

kv finds descendants only on Linux, by their parent or by the inherited variable
KV_LOCK_JOBS or file descriptor 19. It cannot signal another user's processes.
On Windows, a lost lock ends them at once with taskkill, but they run on if kv
is killed. There, a path with ^ or % cannot be run, and neither can a batch file
with a line break in an argument.

Exit codes:

  that of COMMAND   It ran. After a signal, this is 128 plus its number.
  3                 The lock was lost, or the cluster failed.
  4                 Somebody else holds the lock.
  126, 127          COMMAND is not executable, or does not exist.`;

export function addLockCommand(program: Command, act: Act): void {
  program
    .command('lock')
    .description('wait for the lock NAME, run COMMAND while holding it, and release it')
    .usage('[options] <NAME> -- <COMMAND...>')
    .argument('<NAME>')
    .argument('<COMMAND...>')
    .option(
      '--ttl-ms <ms>',
      'how long the lock stays held after its holder has crashed; default 10000, at least 2000',
      wholeNumber({ min: 0 }),
    )
    .option(
      '--min-hold-ms <ms>',
      'the least time for which the lock stays held, even if COMMAND ends earlier; kv does not wait for it',
      wholeNumber({ min: 0, max: delayMsMax }),
    )
    .option(
      '--permits <count>',
      'how many may hold the lock at a time; default 1, at most 64',
      wholeNumber({ min: 1 }),
    )
    .option('--label <text>', 'names this holder to others who find the lock held')
    .addOption(new Option('--no-wait', 'give up at once if the lock is held').conflicts('waitMs'))
    .option('--wait-ms <ms>', 'give up after waiting this long', wholeNumber({ min: 0, max: delayMsMax }))
    .option('--base64', 'NAME is given as base64')
    .addHelpText('after', help)
    .action(
      act<LockCommandOptions>(async (context, argument, ...words) => {
        // Without the dashes, options of the command such as --json would be taken for ours.
        if (context.argv.at(-words.length - 1) !== '--' || words[0] === '') {
          throw new UsageError(
            'lock: NAME, then --, then COMMAND are needed, as in kv lock backup -- ./backup.sh',
          );
        }
        const name = bytesOfArgument(argument, { name: 'NAME', base64: context.options.base64 === true });
        return endAsFlockDoes(() => runLocked(name, words, context), context);
      }),
    );
}

/** A shell stops its script after Ctrl-C only if the program died of SIGINT. After an exit code, even 130, it runs the next line. */
async function endAsFlockDoes(run: () => Promise<ExitCode>, { io, signal }: LockContext): Promise<ExitCode> {
  const endBy = (name: 'SIGINT' | 'SIGTERM'): ExitCode => {
    io.endBy?.(name);
    return 128 + constants.signals[name];
  };
  try {
    const exitCode = await run();
    const diedOfIt = exitCode === 128 + constants.signals.SIGINT;
    return io.signal.reason === 'SIGINT' && (diedOfIt || isInForeground()) ? endBy('SIGINT') : exitCode;
  } catch (error) {
    const cause: unknown = io.signal.reason;
    if (error === signal.reason && (cause === 'SIGINT' || cause === 'SIGTERM')) return endBy(cause);
    throw error;
  }
}

async function runLocked(
  name: Uint8Array,
  words: readonly string[],
  context: LockContext,
): Promise<ExitCode> {
  const lock = await acquire(name, context);
  if (lock !== undefined) return runHolding(lock, words, context);
  // Standard output belongs to the command.
  const labels = await labelsOf(name, context);
  const refusal = `not acquired: somebody else holds the lock ${described(name, labels)}`;
  const json = { acquired: false, labels: labels.length > 0 ? labels : undefined };
  await context.err.line(context.global.json ? JSON.stringify(json) : refusal);
  return exitCodes.refused;
}

/** Returns the lock, or undefined if somebody else holds it for longer than the user wants to wait. */
async function acquire(name: Uint8Array, context: LockContext): Promise<Lock | undefined> {
  const { client, io, err, global, options, signal } = context;
  const { ttlMs, minHoldMs, permits, label, waitMs = options.wait ? undefined : 0 } = options;
  const terms = { ttlMs, minHoldMs, permits, label, signal };
  // The first try is outside of the bounded wait, so a cluster that is down is a failure and not a held lock.
  const lock = await client.tryLock(name, terms);
  if (lock !== undefined || waitMs === 0) return lock;
  if (io.stderr.isTTY === true && !global.json)
    await err.line(`waiting for the lock ${described(name, await labelsOf(name, context))}`);
  return client.lock(name, { ...terms, timeoutMs: waitMs }).catch((error: unknown) => {
    if (waitMs !== undefined && hasCode(error, 'timeout')) return undefined;
    throw error;
  });
}

/** Returns the labels of the lock's holders, or none if they cannot be read. */
async function labelsOf(name: Uint8Array, { client, io, signal }: LockContext): Promise<string[]> {
  const end = new AbortController();
  const stop = (): void => end.abort();
  io.sleep(labelsWaitMs, AbortSignal.any([signal, end.signal])).then(stop, stop);
  try {
    const first = await client.watchLock?.(name, { signal: end.signal }).next();
    return first?.value?.holders.flatMap(({ label }) => label ?? []) ?? [];
  } catch {
    return [];
  } finally {
    stop();
  }
}

function described(name: Uint8Array, labels: readonly string[]): string {
  const holders = labels.map((label) => printable(Buffer.from(label))).join(', ');
  return labels.length === 0 ? printable(name) : `${printable(name)} (held by ${holders})`;
}

async function runHolding(lock: Lock, words: readonly string[], context: LockContext): Promise<ExitCode> {
  const { io, err, global, options, signal } = context;
  let hasStarted = false;
  try {
    signal.throwIfAborted();
    lock.signal.throwIfAborted();
    const permit = options.permits === undefined ? {} : { KV_LOCK_PERMIT: String(lock.permit) };
    const env = { ...io.env, ...permit, KV_LOCK_TOKEN: String(lock.token) };
    hasStarted = true;
    const exitCode = await (io.runCommand ?? runCommand)(words, { env, stop: lock.signal });
    lock.signal.throwIfAborted();
    return exitCode;
  } catch (error) {
    if (error instanceof CannotRunError) hasStarted = false;
    throw error;
  } finally {
    // After a command that never ran, --min-hold-ms must not keep other machines from running it.
    const freed = hasStarted ? lock.release() : lock.cancel();
    // A failed release is only a warning. The command's work is done, and a script must not take it for failed.
    await freed.catch(async (error: unknown) => {
      const warning = `the lock was not released, and will expire: ${sentenceOf(error)}`;
      await err.line(global.json ? JSON.stringify({ warning }) : `kv: ${warning}`);
    });
  }
}
