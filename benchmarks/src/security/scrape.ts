/** Measures the longest turn of the event loop during each scrape. The node runs in this process. */
import { connect } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { createNode, systemPorts } from '@kv/node';

import { formatSpread, quantile } from '../harness/index.js';
import type { Trial } from './trial.js';

const ignore = (): void => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

export async function* measureScrape({ usersFile, token }: Trial): AsyncGenerator<string> {
  const node = await createNode(
    { dataDirectory: ':memory:', port: 0, httpPort: 0, usersFile },
    systemPorts({ logger }),
  );
  const client = new KvClient(node.address, { token });
  try {
    await client.putMany(Array.from({ length: 100_000 }, (_, index) => [`key:${index}`, 'v'] as const));
    await sleep(2_000);
    const turns: number[] = [];
    while (turns.length <= 300) turns.push(await longestTurnMs(node.httpPort!, token));
    const [first = 0, ...later] = turns;
    yield `longest turn of a scrape, ms: the first ${first.toFixed(2)}, then ${formatSpread(later)}, p99 ${quantile(later, 0.99).toFixed(2)}`;
  } finally {
    await client.close();
    await node.stop();
  }
}

/** Scrapes through a bare socket, because the work of an HTTP client in this process would be counted too. */
async function longestTurnMs(port: number, token: string): Promise<number> {
  await sleep(20);
  const socket = connect(port, '127.0.0.1').resume();
  socket.write(`GET /metrics HTTP/1.0\r\nhost: localhost\r\nauthorization: Bearer ${token}\r\n\r\n`);
  let longestMs = 0;
  while (!socket.closed) {
    const [beganMs, usage] = [performance.now(), process.cpuUsage()];
    await nextTurn();
    const { user, system } = process.cpuUsage(usage);
    // Both are upper bounds: the clock also counts other processes, and CPU time also counts other threads.
    longestMs = Math.max(longestMs, Math.min(performance.now() - beganMs, (user + system) / 1_000));
  }
  if (socket.bytesRead < 10_000) throw new Error('the node answered with no metrics');
  return longestMs;
}
