import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

import { KvError } from '@kv/errors';

import type { UsersFile } from './users-file.js';
import type { ParsedUsers, UsersParser } from './users-parser.js';
import type { Answer } from './users-thread.adapter.js';

/**
 * Parses in a worker thread, so that requests are answered meanwhile. The thread stays between two files. A new one would parse
 * everything again, and would load its code from an installation that may have been upgraded or deleted since the start.
 */
export class ThreadedUsersParser implements UsersParser {
  #worker: Worker | undefined;
  /** A node offers a wrong file again and again until it is corrected, and parsing it each time would keep a core busy. */
  #refused: { readonly text: string; readonly error: KvError } | undefined;

  async parse(file: UsersFile): Promise<ParsedUsers> {
    if (file.text === this.#refused?.text) throw this.#refused.error;
    this.#worker ??= this.#start();
    this.#worker.postMessage(file);
    const [answer] = (await once(this.#worker, 'message')) as [Answer];
    if ('users' in answer) return answer.users;
    this.#refused = { text: file.text, error: new KvError('invalid-argument', answer.problem) };
    throw this.#refused.error;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }

  #start(): Worker {
    // The thread must not inherit flags such as --input-type or --import, nor touch the output to which the node logs.
    const options = { execArgv: [], stdout: true, stderr: true };
    const worker = new Worker(new URL('users-thread.adapter.js', import.meta.url), options);
    // An error ends the thread and fails the current call. The next call starts a new thread.
    return worker.on('error', () => (this.#worker = undefined));
  }
}
