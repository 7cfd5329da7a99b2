import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';

import { inFlight, range } from './in-flight.js';
import { runKv, startKv } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';

const recordCount = 10_000;
const batchSize = 50;

const stage = createStage({ isOnDisk: true });

function record(i: number): { key: string; value: string } {
  return { key: `record/${i}`, value: `value of record ${i}, ${'x'.repeat(i % 200)}` };
}

describe('import', () => {
  it('10,000 records go in while every node is killed with SIGKILL in turn; all are read back and exported', async () => {
    const cluster = await stage.cluster();
    const where = ['--endpoints', cluster.endpoints.join(',')];
    const started = startKv(['import', '-', ...where]);
    const { child } = started;
    const input = child.stdin!;

    // The lines come in batches, so that every kill falls into the import: each kill has its share, however long a start takes.
    let fed = 0;
    const feed = async (): Promise<void> => {
      const lines = range(batchSize).map((i) => `${JSON.stringify(record(fed + i))}\n`);
      fed += batchSize;
      if (!input.write(lines.join(''))) await new Promise((resolve) => input.once('drain', resolve));
    };
    const feedSlowly = async (batches: number): Promise<void> => {
      for (let left = batches; left > 0; left -= 1) {
        await feed();
        await sleep(30);
      }
    };
    for (const node of cluster.nodes) {
      await feedSlowly(10);
      await Promise.all([feed(), node.kill()]);
      await feedSlowly(5);
      expect(child.exitCode).toBeNull();
      await Promise.all([feedSlowly(45), startAgain([node])]);
    }
    while (fed < recordCount) await feed();
    input.end();
    expect(await started.outcome).toMatchObject({ exitCode: 0 });

    const records = range(recordCount).map(record);
    const readers = stage.clientOfEach(cluster);
    const read = await inFlight(96, records, ({ key }, i) => readers[i % 3]!.get(key));
    expect(read).toEqual(records.map(({ value }) => value));

    const exported = await runKv(['export', '--no-consistent', '--timeout-ms', '30000', ...where]);
    expect(exported.exitCode).toBe(0);
    const lines = exported.stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown);
    const byKey = (a: { key: string }, b: { key: string }): number => (a.key < b.key ? -1 : 1);
    expect((lines as typeof records).sort(byKey)).toMatchObject([...records].sort(byKey));
  });
});
