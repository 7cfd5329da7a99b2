import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

import type { WorkerReply, WorkerRequest } from './loop.js';

const workerFile = fileURLToPath(new URL('./worker.js', import.meta.url));

/** A job that takes longer fails, because the engine may hang. The limit allows for a busy machine. */
const answerSecondsMax = 180;

/**
 * Checking a state leaves only garbage. So the young generation is small enough for the CPU
 * caches, and the old one may grow. Each core has a worker, so helper threads of the garbage
 * collector would only compete with them.
 */
const memoryFlags = [
  '--single-threaded-gc',
  '--min-semi-space-size=4',
  '--max-semi-space-size=4',
  '--initial-old-space-size=200',
];

/** A few child processes, each of which runs one job at a time. */
export class WorkerPool {
  readonly #idle: ChildProcess[] = [];
  readonly #all: ChildProcess[] = [];

  constructor(size: number) {
    for (let index = 0; index < size; index += 1) this.#idle.push(this.#start());
  }

  get size(): number {
    return this.#all.length;
  }

  /** The caller must not have more calls in flight than there are workers. */
  async ask(request: WorkerRequest): Promise<WorkerReply> {
    const worker = this.#idle.pop();
    if (worker === undefined) throw new Error('no worker is idle');
    const reply = await new Promise<WorkerReply>((resolve) => {
      const onExit = (code: number | null, signal: string | null): void => {
        resolve({ kind: 'failed', message: `the worker process ended: ${signal ?? `exit code ${code}`}` });
      };
      worker.once('exit', onExit);
      const tooLong = setTimeout(() => worker.kill('SIGKILL'), answerSecondsMax * 1_000);
      worker.once('message', (message) => {
        clearTimeout(tooLong);
        worker.off('exit', onExit);
        resolve(message as WorkerReply);
      });
      worker.send(request);
    });
    if (worker.connected) this.#idle.push(worker);
    return reply;
  }

  stop(): void {
    for (const worker of this.#all) if (worker.connected) worker.disconnect();
  }

  #start(): ChildProcess {
    const worker = fork(workerFile, [], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      execArgv: [...process.execArgv, ...memoryFlags],
    });
    this.#all.push(worker);
    return worker;
  }
}
