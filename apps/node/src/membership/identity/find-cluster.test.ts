import { describe, expect, it } from '@jest/globals';
import { type ErrorCode, KvError } from '@kv/errors';
import { DescribeResponse } from '@kv/proto';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { joinRetryMs, joinTimeoutMs } from '../../limits.js';
import type { NodeTransport } from '../../transport.js';
import { findCluster } from './find-cluster.js';

describe('a member that fails to let a newcomer in', () => {
  /** Returns the members that were asked within four attempts, and the failure that ended the start. */
  async function joinFailingWith(code: ErrorCode) {
    const clock = createManualClock({ nowMs: 0 });
    const timers = createManualTimers(clock);
    const peers = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:1` }));
    const asked: string[] = [];
    const connect = (address: string) => ({
      describe: () =>
        address === 'c:1'
          ? Promise.reject(new Error('refused'))
          : Promise.resolve(DescribeResponse.create({ epoch: 2, members: peers })),
      join: () => {
        asked.push(address);
        return Promise.reject(new KvError(code, 'it failed'));
      },
      close: () => undefined,
    });
    const transport = { connect } as unknown as NodeTransport;
    let failure: unknown;
    findCluster(
      { id: 'c', peers, dataDirectory: 'data' },
      { transport, clock, timers, logger: createRecordingLogger() },
    ).catch((error: unknown) => (failure = error));
    await timers.advanceAsync(3.5 * joinRetryMs);
    return { asked, failure };
  }

  it.each(['internal', 'disk-full', 'timeout', 'overloaded', 'wrong-epoch', 'clock-drift'] as const)(
    'with %s makes the newcomer try each member in turn',
    async (code) => {
      expect(await joinFailingWith(code)).toEqual({
        asked: ['a:1', 'b:1', 'a:1', 'b:1'],
        failure: undefined,
      });
    },
  );

  it('because of a wrong setting ends the start', async () => {
    expect(await joinFailingWith('invalid-argument')).toMatchObject({
      asked: ['a:1'],
      failure: { reason: 'usage' },
    });
  });
});

describe('a member to join that does not answer', () => {
  it('is told of once, at the first try, and given up in the end', async () => {
    const clock = createManualClock({ nowMs: 0 });
    const timers = createManualTimers(clock);
    const logger = createRecordingLogger();
    let tries = 0;
    const connection = {
      describe: () => {
        tries += 1;
        return Promise.reject(new Error('refused'));
      },
      close: () => undefined,
    };
    const transport = { connect: () => connection } as unknown as NodeTransport;
    const fetching = findCluster(
      { id: 'a', join: 'h:9', dataDirectory: 'data' },
      { transport, clock, timers, logger },
    );
    const failure = fetching.then(
      () => undefined,
      (error: unknown) => error,
    );
    await timers.advanceAsync(0);
    expect(tries).toBe(1);
    const waiting = [expect.stringMatching(/^waiting for h:9 /)];
    expect(logger.messages('warn')).toEqual(waiting);
    await timers.advanceAsync(joinTimeoutMs + joinRetryMs);
    expect(tries).toBeGreaterThan(2);
    expect(logger.messages('warn')).toEqual(waiting);
    expect(await failure).toMatchObject({ reason: 'cluster', message: expect.stringContaining('h:9') });
  });
});
