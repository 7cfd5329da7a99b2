/** This script runs in the thread of a `ThreadedUsersParser`, and answers each file that it is sent. */
import { parentPort } from 'node:worker_threads';

import type { UsersFile } from './users-file.js';
import { BlockingUsersParser, type ParsedUsers } from './users-parser.js';

export type Answer = { readonly users: ParsedUsers } | { readonly problem: string };

const parser = new BlockingUsersParser();
parentPort!.on('message', (file: UsersFile) => parentPort!.postMessage(answerTo(file)));

function answerTo(file: UsersFile): Answer {
  try {
    return { users: parser.parse(file) };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}
