import { describe, expect, it } from '@jest/globals';
import type { KvError } from '@kv/errors';
import { createManualClock, createManualTimers } from '@kv/testing';

import { boundedWaitMs, smallCost, workGrowthMax, workLimitMin } from '../limits.js';
import { type LimitedOperation, WorkLimit } from './work-limit.js';

const workLimitFirst = workLimitMin * workGrowthMax;

function openLimit() {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const loop = { delayMs: 100, currentMs: () => loop.delayMs };
  const limit = new WorkLimit({ clock, timers, loopDelay: loop });
  const running: LimitedOperation[] = [];
  const refusals: KvError[] = [];
  /** Sends operations on a new connection. */
  const send = (count: number, facts: Partial<LimitedOperation> = {}) => {
    const client = { requestsUnderWay: count, bytesUnderWay: 0 };
    for (let sent = 0; sent < count; sent += 1) {
      const operation: LimitedOperation = {
        ...{ cost: workLimitFirst / 8, isBounded: false, timeoutMs: 60_000, isOver: false, client, ...facts },
        cohort: undefined,
        countedCost: 0,
        run: () => running.push(operation),
        refuse: (error) => refusals.push(error),
      };
      limit.enter(operation);
    }
    return client;
  };
  const finish = async (count = running.length) => {
    for (const operation of running.splice(0, count)) limit.leave(operation);
    await Promise.resolve();
  };
  return { limit, timers, loop, running, refusals, send, finish };
}

describe('the work limit', () => {
  it('lets waiting connections take turns', async () => {
    const { send, finish, running } = openLimit();
    const [greedy, modest] = [send(100), send(4)];
    expect(running).toHaveLength(8);
    await finish(5);
    expect(running.slice(3).map(({ client }) => client)).toEqual([greedy, greedy, modest, modest, greedy]);
  });

  it('counts a call that has waited with the cost that it has at its turn', async () => {
    const { limit, send, finish } = openLimit();
    send(8);
    let cost = 1;
    let begun = 0;
    const call = { timeoutMs: 60_000, client: undefined };
    const neverEnd = () => new Promise(() => (begun += 1));
    for (let count = 0; count < 10; count += 1) void limit.within(call, () => cost, neverEnd);
    cost = workLimitFirst / 4;
    await finish();
    expect(begun).toBe(4);
  });

  it('gives every second turn to the writes that have their tickets', async () => {
    const { send, finish, running } = openLimit();
    const cost = smallCost;
    for (let connection = 0; connection < 20; connection += 1) send(10, { cost });
    send(100, { cost, hasTicket: true });
    const begun: boolean[] = [];
    for (let count = 0; count < 4; count += 1) {
      await finish(1);
      begun.push(running.at(-1)!.hasTicket === true);
    }
    expect(begun).toEqual([true, false, true, false]);
  });

  it('keeps the place of a connection that was refused', async () => {
    const { send, finish, running, timers } = openLimit();
    send(9);
    const client = send(3, { isBounded: true });
    for (let connection = 0; connection < 20; connection += 1) send(10);
    timers.advance(2 * boundedWaitMs);
    send(1, { isBounded: true, client });
    await finish();
    expect(running[1]!.client).toBe(client);
  });

  it('lets others pass the updates for a silent home, and refuses those only once the home proves slow', () => {
    const { limit, send, running, refusals, timers, loop } = openLimit();
    loop.delayMs = 0;
    limit.forwarding();
    send(20, { isUpdate: true, isBounded: true });
    send(5, { cost: 1, isBounded: true });
    timers.advance(800);
    expect(running.map(({ isUpdate }) => isUpdate === true)).toEqual([
      ...Array<boolean>(8).fill(true),
      ...Array<boolean>(5).fill(false),
    ]);
    expect(refusals).toEqual([]);
    limit.heard(800);
    timers.advance(2 * boundedWaitMs);
    expect(refusals).toHaveLength(12);
  });

  it('keeps room for the extension of a lock while stuck operations have passed the updates for a silent home', () => {
    const { limit, send, running, timers, loop } = openLimit();
    loop.delayMs = 0;
    limit.forwarding();
    send(20, { isUpdate: true });
    send(1_000, { cost: 1 });
    timers.advance(300);
    send(1, { cost: 5, isUpdate: true, isUrgent: true });
    expect(running.at(-1)!.isUrgent).toBe(true);
  });

  it('stops counting operations that are stuck while the event loop is prompt', async () => {
    const { send, finish, running, timers, loop } = openLimit();
    loop.delayMs = 0;
    send(50);
    timers.advance(1_000);
    loop.delayMs = 100;
    timers.advance(2_000);
    send(50);
    expect(running).toHaveLength(58);
    await finish(50);
    expect(running).toHaveLength(8);
  });

  it('refuses the reads of transactions together with commits, and lets other reads wait', () => {
    const { send, timers, refusals } = openLimit();
    send(9, { timeoutMs: 1_000 });
    send(3, { isLinearizableRead: true });
    send(2, { isBounded: true, isCommit: true });
    timers.advance(1.5 * boundedWaitMs);
    expect(refusals).toHaveLength(5);
  });

  it('refuses a write before its timestamp bound passes, and others after half of their time', () => {
    const { send, timers, running, refusals } = openLimit();
    send(9, { timeoutMs: 1_000 });
    send(2, { isBounded: true });
    timers.advance(1.5 * boundedWaitMs);
    const refusal = { code: 'overloaded', outcome: 'not-applied', retryAfterMs: 100 };
    expect(refusals).toMatchObject([refusal, refusal]);
    timers.advance(400);
    expect([running.length, refusals.length]).toEqual([8, 3]);
  });

  it('lets the only operation of a connection pass if it is small, up to twice the limit', () => {
    const { send, running } = openLimit();
    send(9);
    send(1, { cost: 60 });
    for (let connection = 0; connection < workLimitFirst; connection += 1) send(1, { cost: 4 });
    expect(running).toHaveLength(8 + workLimitFirst / 4);
  });

  it('lets a small commit pass only if its connection has been light', () => {
    const { send, running } = openLimit();
    const heavy = Object.assign(send(9), { requestsUnderWay: 1 });
    send(1, { cost: 30, client: heavy });
    const light = send(1, { cost: 30 });
    expect(running).toHaveLength(9);
    expect(running[8]!.client).toBe(light);
  });

  it("lets the extension of a lock pass its connection's burst", () => {
    const { send, running } = openLimit();
    send(1, { cost: 5, isUrgent: true, client: send(100) });
    expect(running.at(-1)!.isUrgent).toBe(true);
  });

  it.each([
    [false, 10],
    [true, 9],
  ])('lets an operation pass beside the extension of a lock, unless that is over: %j', (isOver, count) => {
    const { send, running } = openLimit();
    send(9);
    const client = send(1, { cost: 5, isUrgent: true });
    Object.assign(running.at(-1)!, { isOver });
    client.requestsUnderWay = 2;
    send(1, { cost: 1, client });
    expect(running).toHaveLength(count);
  });

  it('serves its queue however many single operations pass it', async () => {
    const { send, running, finish } = openLimit();
    const client = send(9);
    for (let connection = 0; connection < workLimitFirst; connection += 1) send(1, { cost: 4 });
    await finish(1);
    expect(running.at(-1)!.client).toBe(client);
  });

  it('forgets a delay after a quiet time', async () => {
    const { limit, send, timers, finish } = openLimit();
    send(9);
    expect(limit.delayMs).toBe(100);
    await finish(7);
    timers.advance(2_000);
    expect(limit.delayMs).toBe(0);
  });

  it('runs an operation that is larger than the limit, and small ones beside it', async () => {
    const { send, running, finish } = openLimit();
    send(1, { cost: 10 * workLimitFirst });
    send(20);
    expect(running).toHaveLength(3);
    await finish();
    expect(running).toHaveLength(8);
  });

  it.each(['this node', 'a member that runs its updates'])(
    'grows while the event loops are prompt, and shrinks when that of %s is delayed',
    async (slow) => {
      const { limit, send, timers, loop, running, finish } = openLimit();
      loop.delayMs = 0;
      send(5_000);
      timers.advance(1_000);
      expect(running.length).toBeGreaterThan(64);
      for (let interval = 0; interval < 7; interval += 1) {
        if (slow === 'this node') loop.delayMs = 100;
        else limit.heard(100);
        timers.advance(100);
      }
      await finish();
      expect(running).toHaveLength(5);
    },
  );

  it('begins low again after a quiet time', async () => {
    const { send, timers, loop, running, finish } = openLimit();
    loop.delayMs = 0;
    send(50);
    timers.advance(1_000);
    await finish();
    timers.advance(2_000);
    send(50);
    expect(running).toHaveLength(8);
  });
});
