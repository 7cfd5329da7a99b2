import { describe, expect, it } from '@jest/globals';

import { openCoreWait } from './core-wait.js';
import { longestTurnMs } from './event-loop.js';

/** Computes for this long, not counting the time in which other processes have the core. */
const busy = (ms: number): void => {
  const wait = openCoreWait();
  const ownMs = (): number => performance.now() - wait.read();
  const until = ownMs() + ms;
  while (ownMs() < until);
  wait.close();
};

describe('longestTurnMs', () => {
  it('sees work that blocks the event loop', async () => {
    const work = new Promise<void>((resolve) => {
      setTimeout(() => {
        busy(30);
        setTimeout(resolve, 5);
      }, 5);
    });
    expect(await longestTurnMs(work)).toBeGreaterThan(0);
  });

  it('rejects with what it was watching', async () => {
    await expect(longestTurnMs(Promise.reject(new Error('no disk')))).rejects.toThrow('no disk');
  });
});

describe('openCoreWait', () => {
  it('counts up', () => {
    const wait = openCoreWait();
    const before = wait.read();
    busy(5);
    const after = wait.read();
    wait.close();
    expect(before).toBeGreaterThanOrEqual(0);
    expect(after).toBeGreaterThanOrEqual(before);
  });
});
