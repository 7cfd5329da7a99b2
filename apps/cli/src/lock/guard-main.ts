/** The program of a `Guard`. When its standard input ends, kv has died, and the job ends as if the lock were lost. */
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

import { Descendants, killGraceMs, pollMs } from './process-tree.js';

const descendants = new Descendants(process.argv[2]!);
const lastLine = (await text(process.stdin)).split('\n').at(-1);
const commandPid = lastLine === '' ? undefined : Number(lastLine);

descendants.signalAll('SIGTERM', commandPid);
await delay(killGraceMs);
descendants.signalAll('SIGKILL', commandPid);
while (descendants.someLive()) {
  descendants.signalAll('SIGKILL', undefined);
  await delay(pollMs);
}
