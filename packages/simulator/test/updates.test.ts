import { describe, expect, it } from '@jest/globals';

import { simulateDrawn as simulate } from '../src/index.js';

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
