import { type ChildProcess, fork } from 'node:child_process';

import { reportOfLostScene, type SceneReport } from '../scenes/report.js';
import { reportOfLostSeed, type SeedReport } from './run-seed.js';
import { heartbeatMs, type PlayTask, type SeedTask, type WorkerMessage } from './worker.adapter.js';

/** The argument that makes the command run as a worker. */
export const workerWord = '--worker';

/**
 * Compiles all code with the baseline compiler from its first call, because runs are short and interpreting
 * costs more. Most objects live for only a few events, so a large young generation saves most collections.
 */
const execArgv = ['--always-sparkplug', '--min-semi-space-size=64', '--max-semi-space-size=64'];

export interface Workers {
  /** Runs a seed in the next process that is free. */
  run(task: SeedTask): Promise<SeedReport>;
  play(task: PlayTask): Promise<SceneReport>;
  close(): void;
}

export interface WorkersOptions {
  /** The script that a worker runs. */
  readonly main?: URL;
  /**
   * A worker that misses more heartbeats in a row is killed. They are counted rather than timed, so that
   * suspending the machine kills no worker.
   */
  readonly missedHeartbeatsMax?: number;
}

interface Waiting {
  readonly task: SeedTask | PlayTask;
  readonly resolve: (report: unknown) => void;
  readonly fail: (reason: string) => void;
  missedHeartbeats: number;
}

/**
 * Starts worker processes. Each simulation needs its own, because it fills one core and traps globals. A
 * worker that spins or dies is replaced, and its seed fails.
 */
export function startWorkers(count: number, options: WorkersOptions = {}): Workers {
  const { main = new URL('../main.js', import.meta.url), missedHeartbeatsMax = 60 } = options;
  const queue: Waiting[] = [];
  const children = new Set<ChildProcess>();
  const idle = new Set<ChildProcess>();
  const busy = new Map<ChildProcess, Waiting>();
  const watchdog = setInterval(countMissedHeartbeats, heartbeatMs);
  while (children.size < count) start();

  function start(): void {
    const child = fork(main, [workerWord], { execArgv, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    children.add(child);
    child.on('message', (message: WorkerMessage) => onMessage(child, message));
    child.on('exit', (code, signal) => {
      idle.delete(child);
      replace(child, `its process ended with ${signal ?? `code ${String(code)}`}`);
    });
  }

  function onMessage(child: ChildProcess, message: WorkerMessage): void {
    const waiting = busy.get(child);
    if (waiting !== undefined) waiting.missedHeartbeats = 0;
    if (message.kind === 'alive' || !children.has(child)) return;
    busy.delete(child);
    idle.add(child);
    if (message.kind === 'done') waiting?.resolve(message.report);
    if (message.kind === 'failed') waiting?.fail(message.reason);
    next();
  }

  function countMissedHeartbeats(): void {
    for (const [child, waiting] of busy) {
      waiting.missedHeartbeats += 1;
      if (waiting.missedHeartbeats <= missedHeartbeatsMax) continue;
      const seconds = (missedHeartbeatsMax * heartbeatMs) / 1_000;
      replace(child, `its process spins: one event has lasted ${seconds} s`);
    }
  }

  function replace(child: ChildProcess, reason: string): void {
    const waiting = busy.get(child);
    if (waiting === undefined) return;
    busy.delete(child);
    children.delete(child);
    child.kill('SIGKILL');
    start();
    waiting.fail(reason);
  }

  function next(): void {
    for (const child of idle) {
      const waiting = queue.shift();
      if (waiting === undefined) return;
      idle.delete(child);
      busy.set(child, waiting);
      child.send(waiting.task);
    }
  }

  function enqueue<Report>(task: Waiting['task'], reportOfLoss: (reason: string) => Report): Promise<Report> {
    return new Promise((resolve) => {
      const fail = (reason: string): void => resolve(reportOfLoss(reason));
      queue.push({ task, resolve: (report) => resolve(report as Report), fail, missedHeartbeats: 0 });
      next();
    });
  }

  return {
    run: (task) => enqueue(task, (reason) => reportOfLostSeed(task.seed, task, reason)),
    play: (task) => enqueue(task, reportOfLostScene),
    close: () => {
      clearInterval(watchdog);
      busy.clear();
      // A worker that spins would not notice that its channel has closed.
      for (const child of children) child.kill('SIGKILL');
    },
  };
}
