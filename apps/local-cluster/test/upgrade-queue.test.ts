/** Today's job queue beside producers and workers of release 0.16. */
import { runInThisContext } from 'node:vm';

import { expect, it } from '@jest/globals';
import { Queue } from '@kv/queue';

import { isInHistory, loadReleased, releases } from './released.js';
import { createStage } from './stage.js';

const stage = createStage();

/** Jest gives a test a copy of `process`, which gets no warnings. */
const runtime = runInThisContext('process') as NodeJS.Process;

async function until(isReached: () => unknown) {
  while (!(await isReached())) await new Promise((resolve) => setTimeout(resolve, 20));
}

(isInHistory(releases['0.16']) ? it : it.skip)(
  'runs the jobs of 0.16, keeps groups from its workers, and warns of what they ignore (needs the git history)',
  async () => {
    const released = await loadReleased(releases['0.16']);
    const { Queue: OldQueue } = await released.loadQueue();
    const { endpoints } = await stage.cluster({ nodes: 1 });
    await using oldClient = new released.client.KvClient(endpoints);
    const [old, queue] = [
      new OldQueue<string>(oldClient, 'mail'),
      new Queue<string>(stage.client(endpoints), 'mail'),
    ];
    const warnings: string[] = [];
    const onWarning = ({ message, code }: Error & { code?: string }) => {
      if (code === 'KV_QUEUE_OLD_WORKER') warnings.push(message);
    };
    runtime.on('warning', onWarning);
    const runs = { old: [] as string[], new: [] as string[] };

    const oldWorker = old.work((data) => runs.old.push(data));
    await until(async () => (await queue.stats()).oldWorkers === 1);
    await queue.add('grouped', { group: 'a', id: 'grouped' });
    await queue.add('urgent', { priority: 1 });
    await queue.pause();
    await queue.add('plain', { id: 'plain', keepResultMs: 60_000 });
    await until(async () => (await queue.get('plain')) === undefined);
    expect(await old.add('again', { id: 'grouped' })).toBe(false);

    await using worker = queue.work((data) => runs.new.push(data), { rate: { max: 100, perMs: 1_000 } });
    await until(() => warnings.length === 3);
    runtime.off('warning', onWarning);
    expect(warnings.map((message) => /ignores (\w+)/.exec(message)?.[1]).sort()).toEqual([
      'keepResultMs',
      'pause',
      'rate',
    ]);
    expect(await old.counts()).toMatchObject({ workers: 2 });
    await oldWorker.close();
    expect(runs).toEqual({ old: ['plain'], new: [] });

    await old.add('of 0.16', { id: 'old', keepIdMs: 60_000 });
    await old.repeat('yearly', { cron: '0 0 1 1 *' }, 'later');
    await queue.resume();
    await until(async () => runs.new.length === 3 && (await queue.get('old'))?.state === 'done');
    await worker.close();
    expect([runs.new[0], runs.new.toSorted()]).toEqual(['urgent', ['grouped', 'of 0.16', 'urgent']]);
    expect(await old.add('again', { id: 'old' })).toBe(false);
    expect(await Array.fromAsync(queue.schedules())).toMatchObject([{ id: 'yearly', data: 'later' }]);
  },
  300_000,
);
