import { expect, it, jest } from '@jest/globals';
import { Redis } from 'ioredis';

import { countDuring } from './counting.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { startGatewayProcess } from './gateway-process.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { transferDuring } from './transferring.js';
import { trialSecurity } from './trial-security.js';

jest.setTimeout(300_000);

const stage = createStage();

it.each(['SIGKILL', 'SIGSTOP'])(
  'after %s of the home, each update and transaction in flight has its true result',
  async (signal) => {
    const security = await trialSecurity(stage);
    const { endpoints, nodes, credentials } = await startSecuredCluster(stage, { security });
    const clients = [true, false].map((routing) =>
      stage.client(endpoints, { ...credentials, routing, timeoutMs: 120_000 }),
    );
    const client = clients[0]!;
    const { caFile, certFile, keyFile } = security.tls;
    const { port } = await startGatewayProcess(stage, endpoints, [
      '--tls-ca',
      caFile,
      '--tls-cert',
      certFile,
      '--tls-key',
      keyFile,
    ]);
    const connect = () => {
      const redis = new Redis({ host: '127.0.0.1', port, password: security.token.trim() });
      stage.atEnd(() => redis.disconnect());
      return redis;
    };
    const [a, b, c, d, e] = range(5).map(connect);
    const script = "redis.call('incr', KEYS[1]); return redis.call('incr', KEYS[2])";
    const home = nodes[(await client.describe()).partitions[0]![0]! - 1]!;

    // Each of these returns how often it has taken effect, provided that it is told the truth.
    const counts = [
      () => client.update('updated', (count = '0') => String(Number(count) + 1)),
      (done: number) =>
        client.put(`once/${done}`, 'v', { ifAbsent: true }).then(({ applied }) => done + Number(applied)),
      async (done: number) =>
        (await client.tryLock(`lock/${done}`, { ttlMs: 600_000 }))?.release().then(() => done + 1),
      () => a!.incr('r/counter'),
      () => b!.rpush('r/list', 'x'),
      async (done: number) => done + (await c!.setnx(`r/once/${done}`, 'v')),
      async () => (await d!.multi().incr('r/one').incr('r/two').exec())![1]![1],
      () => e!.eval(script, 2, 'r/three', 'r/four'),
    ].map((act) => ({ act, done: 0 }));
    const load = { isOver: false };
    const keepCounting = async (count: (typeof counts)[number]) => {
      while (!load.isOver) {
        const result = await count.act(count.done).catch(String);
        if (!String(result).includes('TRYAGAIN')) expect(String(result)).toBe(String((count.done += 1)));
      }
    };
    const advance = (from = counts.map(({ done }) => done)) =>
      eventually(
        'all counts advance',
        () => load.isOver || counts.every(({ done }, index) => done >= from[index]! + 10),
      );
    const strike = async () => {
      await advance();
      process.kill(home.pid!, signal);
      await advance();
      if (signal === 'SIGSTOP') process.kill(home.pid!, 'SIGCONT');
      await advance();
    };

    const tallies = await countDuring(clients, ['counter/1', 'counter/2'], async () => {
      const transfers = await transferDuring(clients, 'bank', async (running) => {
        await running.progress();
        await Promise.all(
          [strike(), ...counts.map(keepCounting)].map((each) => each.finally(() => (load.isOver = true))),
        );
      });
      expect(transfers.unknown).toEqual([]);
    });
    expect(tallies.flatMap(({ unknown }) => unknown)).toEqual([]);
  },
);
