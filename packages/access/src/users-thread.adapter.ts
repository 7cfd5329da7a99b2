/** This script runs in the thread of a `ThreadedUsersParser`, and answers each file that it is sent. */
import { parentPort } from 'node:worker_threads';

import type { UsersFile } from './users-file.js';
import { answerOf, BlockingUsersParser } from './users-parser.js';

const parser = new BlockingUsersParser();
parentPort!.on('message', (file: UsersFile) => parentPort!.postMessage(answerOf(parser, file)));
