import { describe, expect, it } from '@jest/globals';
import { createHybridLogicalClock, physicalMs } from '@kv/hlc';
import { isExpired, openEngine } from '@kv/storage';
import { createManualClock, createManualTimers } from '@kv/testing';

import { at, epochMs, recordAt } from '../../test/model/core-harness.js';
import { createLocalReplica } from '../replica/local-replica.js';
import { createExpiredValues } from './expired-values.js';

const key = new TextEncoder().encode('k');
/** This value is large enough to be worth dropping, and expires after ten seconds. */
const record = recordAt(0, { value: 'v'.repeat(1_000), expiresAtTick: 10_000 });

/** A member that holds the record. */
async function setUp() {
  const clock = createManualClock({ nowMs: epochMs });
  const timers = createManualTimers(clock);
  const engine = await openEngine(
    { directory: ':memory:', partitions: 1, snapshotIntervalMs: 0 },
    { fileSystem: undefined as never, clock, timers },
  );
  const hlc = createHybridLogicalClock({}, { clock });
  const member = { clockVerdict: 'ok' as 'ok' | 'jumped', mayDrop: true, agreedMs: Infinity };
  const expiredValues = createExpiredValues({
    ...{ engine, hlc, timers },
    clockFence: { verdict: () => member.clockVerdict, agreedMs: () => member.agreedMs },
    mayDrop: () => member.mayDrop,
    logger: { warn: () => undefined },
  });
  expiredValues.start();
  const view = { epoch: () => 1, owns: () => true, incarnations: () => [] };
  const replica = createLocalReplica({ engine, hlc, view });
  const read = async (tick: number) => {
    const wanted = { keys: [key], wantValue: Uint8Array.of(1), deadlineMs: 0 };
    return (await replica.readBatch({ ...wanted, at: at(tick) })).answerAt(0);
  };
  const holdsValue = (): boolean => engine.get(key)!.record.value.length > 0;
  return { engine, hlc, timers, member, read, holdsValue };
}

describe('the values of expired records', () => {
  it('rule *Expiry*: go a second after the expiry, once a crash cannot take the clock back before it', async () => {
    const { engine, hlc, timers, holdsValue } = await setUp();
    engine.apply(record.bytes);
    await timers.advanceAsync(10_900);
    expect(holdsValue()).toBe(true);
    await timers.advanceAsync(2_000);
    expect(holdsValue()).toBe(false);
    expect(isExpired(record, physicalMs(engine.ceiling))).toBe(true);
    expect(hlc.ceiling()).toBe(engine.ceiling);
  });

  it('rule *Expiry*: stay until a majority has agreed on a time past the expiry', async () => {
    const { engine, timers, member, holdsValue } = await setUp();
    engine.apply(record.bytes);
    member.agreedMs = record.expiresAtMs - 1;
    await timers.advanceAsync(20_000);
    expect(holdsValue()).toBe(true);
    member.agreedMs = record.expiresAtMs;
    await timers.advanceAsync(2_000);
    expect(holdsValue()).toBe(false);
  });

  it('rules *Expiry* and *Compatibility*: stay while the clock is in doubt, or some member would not know what is left', async () => {
    const { engine, timers, member, holdsValue } = await setUp();
    engine.apply(record.bytes);
    member.clockVerdict = 'jumped';
    await timers.advanceAsync(20_000);
    expect(holdsValue()).toBe(true);
    member.clockVerdict = 'ok';
    member.mayDrop = false;
    await timers.advanceAsync(20_000);
    expect(holdsValue()).toBe(true);
    member.mayDrop = true;
    await timers.advanceAsync(2_000);
    expect(holdsValue()).toBe(false);
  });

  it('rule *Expiry*: a member with a slow clock that was given what is left calls it expired, or says nothing', async () => {
    const sound = await setUp();
    sound.engine.apply(record.bytes);
    await sound.timers.advanceAsync(20_000);
    const { record: left } = sound.engine.get(key)!;
    const slow = await setUp();
    slow.engine.apply(left.bytes);
    expect(await slow.read(1)).toMatchObject({ kind: 'refused', code: 'clock-drift' });
    await slow.timers.advanceAsync(9_800);
    const answer = await slow.read(9_800);
    expect(answer.kind).toBe('found');
    expect(
      isExpired(record, physicalMs((answer as { hlcTime: typeof record.version.timestamp }).hlcTime)),
    ).toBe(true);
  });
});
