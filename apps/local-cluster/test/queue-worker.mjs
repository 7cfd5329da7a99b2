/** A worker of the queue `orders`, which appends to each job's effect. It prints a line for each job that it begins. */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { Queue } from '@kv/queue';

const client = new KvClient(process.argv[2]);
const worker = new Queue(client, 'orders').work(
  async (number, job) => {
    process.stdout.write(`${number}\n`);
    await sleep(20);
    await job.complete(async (tx) =>
      tx.put(`effect:${number}`, `${(await tx.get(`effect:${number}`)) ?? ''}x`),
    );
  },
  { concurrency: 5, leaseMs: 2_000, attempts: 100, backoffMs: () => 100, onError: () => undefined },
);

// The process must end by itself once both are closed.
process.stdin.resume().on('end', async () => {
  await worker.close();
  await client.close();
});
