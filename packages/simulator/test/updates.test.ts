import { describe, expect, it } from '@jest/globals';

import { simulate } from '../src/index.js';

describe('updates in a simulation', () => {
  it('a touch never undoes a delete that it races', async () => {
    const { result } = await simulate({
      seed: 1,
      scenario: async ({ client, sleep, random }) => {
        const [server, user] = [client(), client()];
        const outcomes = { touched: 0, missed: 0, alive: [] as string[] };
        for (let race = 0; race < 60; race += 1) {
          const session = `session${race}`;
          await user.put(session, 'open', { ttlMs: 30_000 });
          await sleep(random.below(30));
          const logOut = sleep(random.float() * 3).then(() => user.delete(session));
          await sleep(random.float() * 3);
          outcomes[(await server.touch(session, { ttlMs: 30_000 })) ? 'touched' : 'missed'] += 1;
          await logOut;
          if ((await server.get(session)) !== undefined) outcomes.alive.push(session);
        }
        return outcomes;
      },
    });
    expect(result.alive).toEqual([]);
    expect(Math.min(result.touched, result.missed)).toBeGreaterThan(0);
  }, 60_000);

  it('a touch whose node dies sets no expiry on a value that was put after it took effect', async () => {
    const { result } = await simulate({
      seed: 1,
      scenario: async ({ client, nodes, sleep }) => {
        const [server, shop] = [client(), client()];
        const expiring: string[] = [];
        const buyDuringTouch = async (key: string): Promise<void> => {
          await server.put(key, 'trial');
          const touched = server.touch(key, { ttlMs: 600_000 });
          while ((await shop.getEntry(key))!.expiresAtMs === undefined) await sleep(2);
          await shop.put(key, 'bought');
          await touched;
          if ((await shop.getEntry(key))!.expiresAtMs !== undefined) expiring.push(key);
        };
        for (const [round, node] of [...nodes, ...nodes].entries()) {
          const state = { isOver: false };
          const lanes = [0, 1, 2, 3, 4, 5, 6, 7].map(async (lane) => {
            for (let turn = 0; !state.isOver; turn += 1) await buyDuringTouch(`${round}:${lane}:${turn}`);
          });
          await sleep(30);
          await node.kill();
          state.isOver = true;
          await Promise.all(lanes);
          node.start();
          await sleep(3_000);
        }
        return expiring;
      },
    });
    expect(result).toEqual([]);
  }, 60_000);

  it('a lock extends itself on virtual time, and is lost with the majority', async () => {
    const { result } = await simulate({
      seed: 1,
      scenario: async ({ client, nodes, sleep }) => {
        const [holder, rival] = [client(), client()];
        const lock = await holder.lock('leader', { ttlMs: 2_000 });
        await sleep(7_000);
        const meanwhile = { isLost: lock.signal.aborted, rival: await rival.tryLock('leader') };
        for (const node of nodes.slice(1)) await node.kill();
        await sleep(2_000);
        const isLost = lock.signal.aborted;
        for (const node of nodes.slice(1)) node.start();
        await sleep(3_000);
        const next = await rival.lock('leader');
        return { meanwhile, isLost, isTokenHigher: next.token > lock.token };
      },
    });
    expect(result).toEqual({
      meanwhile: { isLost: false, rival: undefined },
      isLost: true,
      isTokenHigher: true,
    });
  }, 60_000);
});
