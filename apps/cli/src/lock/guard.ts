import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** The path leads through `dist`, so that it also holds where a test runs this file from `src`. */
const program = fileURLToPath(new URL('../../dist/lock/guard-main.js', import.meta.url));

/**
 * A process that ends the job if kv dies without doing so, as after SIGKILL. Otherwise the job would run on
 * beside the next holder of the lock. The guard notices the death when its pipe from kv closes.
 */
export class Guard {
  readonly #process;

  /** Start the guard before the job, because it looks only for processes that are younger than itself. */
  constructor(markId: string) {
    // In a session of its own, the guard gets no signal that is meant for the job.
    this.#process = spawn(process.execPath, [program, markId], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    // The job needs its guard only if kv is killed, so it goes on without one.
    this.#process.on('error', () => undefined);
    this.#process.stdin.on('error', () => undefined);
  }

  /** Names the command's process. Clear it when the command has ended, because a pid may be used again. */
  setCommand(pid: number | undefined): void {
    this.#process.stdin.write(`\n${pid ?? ''}`);
  }

  dismiss(): void {
    this.#process.kill('SIGKILL');
  }
}
