import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';

import type { Connection } from '../peers/system.js';
import { preload, runLoad } from './driver.js';
import { defaultLoad, type Load } from './load.js';

const load: Load = { ...defaultLoad, inFlight: 7, keys: 5, valueBytes: 10, warmUpMs: 10, durationMs: 30 };

function createFake(answer: () => Promise<unknown> = () => nextTurn('stored')) {
  const seen = { keys: [] as string[], inFlight: 0, inFlightMax: 0 };
  const operation = (key: string): Promise<unknown> => {
    seen.keys.push(key);
    seen.inFlightMax = Math.max(seen.inFlightMax, ++seen.inFlight);
    return answer().finally(() => seen.inFlight--);
  };
  const connection: Connection = { get: operation, put: operation, close: () => Promise.resolve() };
  return { connection, seen };
}

describe('runLoad', () => {
  it('shares the operations in flight among the clients, and waits for the last of them', async () => {
    const fakes = [createFake(), createFake()];
    const figures = await runLoad(
      load,
      fakes.map(({ connection }) => connection),
    );
    expect(fakes.map(({ seen }) => seen)).toMatchObject([
      { inFlightMax: 4, inFlight: 0 },
      { inFlightMax: 3, inFlight: 0 },
    ]);
    expect(figures.opsPerSecond).toBeGreaterThan(0);
    expect(figures.p99Us).toBeGreaterThanOrEqual(figures.p50Us);
  });

  it('goes on until an operation has ended, however slow the system is', async () => {
    const { connection } = createFake(() => sleep(150, 'stored'));
    expect((await runLoad({ ...load, inFlight: 1 }, [connection])).p50Us).toBeGreaterThan(0);
  });

  it('stops every worker at the first failure', async () => {
    let answers = 0;
    const { connection, seen } = createFake(() =>
      ++answers === 20 ? Promise.reject(new Error('no quorum')) : nextTurn('stored'),
    );
    await expect(runLoad({ ...load, durationMs: 60_000 }, [connection])).rejects.toThrow('no quorum');
    await nextTurn();
    await nextTurn();
    expect(seen.inFlight).toBe(0);
  });

  it('fails rather than measure gets that find nothing', async () => {
    const { connection } = createFake(() => nextTurn(null));
    await expect(runLoad({ ...load, workload: 'get' }, [connection])).rejects.toThrow('was not found');
  });
});

describe('preload', () => {
  it('stores each key once', async () => {
    const { connection, seen } = createFake();
    await preload({ ...load, keys: 3 }, connection);
    expect(seen.keys).toEqual(['00a-0000000000', '00a-0000000001', '00a-0000000002']);
  });
});
