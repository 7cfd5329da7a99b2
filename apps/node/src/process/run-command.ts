/**
 * The `kv-node` command: a node in a process of its own. What belongs to a process is here and only here: arguments,
 * environment, signals, exit codes, standard output.
 */
import { readFileSync } from 'node:fs';

import { escapeControls } from '@kv/errors';
import { withoutSecrets } from '@kv/streams';
import { setHeapGrowth } from '@kv/streams/heap-growth';
import { type Logger, pino, stdTimeFunctions } from 'pino';

import { type NodeConfiguration, readCommandLine } from '../configuration/command-line.js';
import type { LogLevel } from '../configuration/settings.js';
import { isStartFailure, type StartFailureReason } from '../errors.js';
import { stopMs } from '../limits.js';
import type { Node } from '../node.js';
import { createNode } from '../start/create-node.js';
import { systemPorts } from '../system/system-ports.adapter.js';
import { softwareVersion } from '../version.js';
import { type ExitCode, exitCodes } from './exit-codes.js';
import { LogOutput, standardOutputSink } from './log-output.adapter.js';
import { onParentExit } from './parent-exit.adapter.js';

const exitCodeOf: Readonly<Record<StartFailureReason, ExitCode>> = {
  usage: exitCodes.usage,
  address: exitCodes.addressInUse,
  'data-directory': exitCodes.dataDirectory,
  cluster: exitCodes.failed,
  system: exitCodes.failed,
};

export function runCommand(process: NodeJS.Process): void {
  const version = softwareVersion();
  const line = readCommandLine({
    argv: process.argv.slice(2),
    environment: process.env,
    readFile: readFileSync,
    version,
  });
  switch (line.kind) {
    case 'answer':
      process.stdout.on('error', () => undefined); // The reader may close the pipe after the first line.
      process.stdout.write(line.text);
      return;
    case 'refused':
    case 'failed':
      tell(process, withoutSecrets(line.problem));
      process.exitCode = line.kind === 'refused' ? exitCodes.usage : exitCodes.failed;
      return;
    case 'run':
      setHeapGrowth(process);
      void runNode(process, line.configuration);
  }
}

async function runNode(process: NodeJS.Process, { options, logLevel }: NodeConfiguration): Promise<void> {
  const logger = createLogger(process, logLevel);
  const life = monitorLife(process, logger);
  try {
    const onFatal = (error: Error): void => {
      // Unsynced writes may be lost, and a later sync may claim otherwise. So the node must not send one more reply.
      logger.fatal({ err: error }, 'the disk failed, stopping at once');
      process.exit(exitCodes.diskFailed);
    };
    for (;;) {
      const node = await createNode(options, { ...systemPorts({ logger }), onFatal });
      life.started(node);
      const { reason, message } = await node.dismissed();
      if (reason === 'refounded') continue;
      tell(process, message);
      process.exit(reason === 'removed' ? exitCodes.stopped : exitCodes.dataDirectory);
    }
  } catch (error) {
    if (!isStartFailure(error)) logger.fatal({ err: error }, 'the node could not start');
    const sentence = error instanceof Error ? error.message : String(error);
    tell(process, sentence);
    process.exit(isStartFailure(error) ? exitCodeOf[error.reason] : exitCodes.failed);
  }
}

function tell({ stderr }: NodeJS.Process, sentence: string): void {
  stderr.write(`kv-node: ${escapeControls(sentence)}\n`);
}

function createLogger(process: NodeJS.Process, level: LogLevel): Logger {
  const output = new LogOutput(standardOutputSink(process), (lines) => {
    logger.warn({ lines }, 'lines of this log were lost: standard output did not take them');
  });
  process.once('exit', () => output.flushSync());
  // JSON escapes only the control characters of ASCII.
  const write = (line: string): void => output.write(`${escapeControls(line.trimEnd())}\n`);
  const logger = pino({ level, timestamp: stdTimeFunctions.isoTime }, { write });
  return logger;
}

interface Life {
  started(node: Node): void;
}

/** Ends the process when it is asked to, when its parent ends, or when something was thrown that nobody caught. */
function monitorLife(process: NodeJS.Process, logger: Logger): Life {
  let node: Node | undefined;
  let isStopping = false;

  function stop(reason: string): void {
    // Before the node has started there is nothing to drain, and its files survive any exit. A second signal exits at once.
    if (node === undefined || isStopping) process.exit(exitCodes.stopped);
    isStopping = true;
    logger.info({ reason }, 'stopping');
    setTimeout(() => {
      logger.error({}, 'stopping took too long, ending regardless');
      process.exit(exitCodes.failed);
    }, stopMs).unref();
    node.stop().then(
      () => {
        logger.info({}, 'stopped');
        process.exit(exitCodes.stopped);
      },
      (error: unknown) => {
        logger.fatal({ err: error }, 'stopping failed');
        process.exit(exitCodes.failed);
      },
    );
  }

  function die(error: unknown): void {
    logger.fatal({ err: error }, 'a defect: something was thrown that nobody caught');
    process.exit(exitCodes.internal);
  }

  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => stop(signal));
  process.on('uncaughtException', die);
  process.on('unhandledRejection', die);
  onParentExit(process, () => {
    if (!isStopping) stop('the parent process ended');
  });
  return {
    started: (started) => {
      node = started;
    },
  };
}
