import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

import { KvError } from '@kv/errors';

import type { UsersFile } from './users-file.js';
import {
  type Answer,
  answerOf,
  BlockingUsersParser,
  type ParsedUsers,
  type UsersParser,
} from './users-parser.js';

/**
 * Parses in a worker thread, so that requests are answered meanwhile. The thread stays between two files. A
 * new one would parse everything again, and would load its code from an installation that may have been
 * upgraded or deleted since the start.
 */
export class ThreadedUsersParser implements UsersParser {
  #worker: Worker | undefined;
  readonly #fallback = new BlockingUsersParser();
  /**
   * A node offers a wrong file again and again until it is corrected, and parsing it each time would keep a
   * core busy.
   */
  #refused: { readonly text: string; readonly error: KvError } | undefined;

  async parse(file: UsersFile): Promise<ParsedUsers> {
    if (file.text === this.#refused?.text) throw this.#refused.error;
    // A thread cannot start in every process, as under Node's permission model. A pause is then better than
    // stale users.
    const answer = await this.#askThread(file).catch(() => answerOf(this.#fallback, file));
    if ('users' in answer) return answer.users;
    this.#refused = { text: file.text, error: new KvError('invalid-argument', answer.problem) };
    throw this.#refused.error;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }

  async #askThread(file: UsersFile): Promise<Answer> {
    this.#worker ??= this.#start();
    this.#worker.postMessage(file);
    const [answer] = (await once(this.#worker, 'message')) as [Answer];
    return answer;
  }

  #start(): Worker {
    // The thread must not inherit flags such as --import, also from NODE_OPTIONS, nor touch the output to
    // which the node logs.
    const options = { execArgv: [], env: {}, stdout: true, stderr: true };
    const worker = new Worker(new URL('users-thread.adapter.js', import.meta.url), options);
    // An error ends the thread. The next call starts a new thread.
    return worker.on('error', () => (this.#worker = undefined));
  }
}
