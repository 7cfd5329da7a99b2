import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { createHybridLogicalClock, plusMs, type Timestamp, timestampOf } from '@kv/hlc';
import { createManualClock } from '@kv/testing';

import { createCounters } from '../../replica/counters.js';
import { countRefusal, createTimestampIssuer } from './timestamp-issuer.js';

const startMs = 1_780_000_000_000;

function setUp(options: { ceiling?: Timestamp } = {}) {
  const clock = createManualClock({ nowMs: startMs });
  const hlc = createHybridLogicalClock(options, { clock });
  const fence = { state: 'ok' as 'ok' | 'jumped' | 'disagrees' };
  const persisted: Timestamp[] = [];
  const disk = {
    error: undefined as Error | undefined,
    release: undefined as (() => void) | undefined,
    slow: false,
  };
  const issuer = createTimestampIssuer({
    hlc,
    fence: { verdict: () => fence.state },
    ceilings: {
      async persistCeiling(ceiling) {
        if (disk.slow) await new Promise<void>((resolve) => (disk.release = resolve));
        if (disk.error !== undefined) throw disk.error;
        persisted.push(ceiling);
      },
    },
  });
  return { clock, hlc, fence, persisted, disk, issuer };
}

describe('rule *Clocks*: no timestamp leaves above the durable ceiling', () => {
  it('rule *Clocks*: the first timestamp waits for it, the next ones do not', async () => {
    const { issuer, disk, persisted, hlc } = setUp();
    disk.slow = true;
    let issued = 0;
    const first = Promise.resolve(issuer.issue()).then((result) => {
      issued += 1;
      return result;
    });
    await Promise.resolve();
    expect(issued).toBe(0);
    disk.release!();
    const result = await first;
    expect(result.kind === 'issued' && result.timestamp <= hlc.ceiling()).toBe(true);
    for (let index = 0; index < 100; index += 1)
      expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
    expect(persisted).toHaveLength(1);
  });

  it('rule *Clocks*: the ceiling is raised ahead of a busy process, one write at a time, and never for an idle one', async () => {
    const { clock, issuer, disk, persisted } = setUp();
    await issuer.issue();
    clock.advance(200);
    disk.slow = true;
    // The clock is within half a step of the ceiling, so one write of the ceiling begins, and no caller waits for it.
    expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
    expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
    disk.slow = false;
    disk.release!();
    await Promise.resolve();
    await Promise.resolve();
    expect(persisted).toHaveLength(2);
    clock.advance(60_000);
    await Promise.resolve();
    expect(persisted).toHaveLength(2);
    expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
    expect(persisted).toHaveLength(3);
  });

  it('rule *Clocks*: every timestamp was at or below a ceiling that was durable when it left', async () => {
    const { clock, issuer, persisted } = setUp();
    let last = 0;
    for (let index = 0; index < 200; index += 1) {
      const result = await issuer.issue();
      if (result.kind !== 'issued') throw new Error(result.reason);
      expect(result.timestamp).toBeGreaterThan(last);
      expect(result.timestamp).toBeLessThanOrEqual(persisted.at(-1)!);
      last = result.timestamp;
      clock.advance((index * 7) % 90);
    }
  });

  it('rule *Clocks*: after a restart not before the clock has passed what was issued', async () => {
    const { clock, issuer } = setUp({ ceiling: timestampOf(startMs + 1_000) });
    expect(await issuer.issue()).toEqual({ kind: 'refused', reason: 'not-ready' });
    clock.advance(750);
    expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
  });

  it('rule *Clocks*: a fenced clock issues nothing', async () => {
    const { fence, issuer } = setUp();
    fence.state = 'jumped';
    expect(await issuer.issue()).toEqual({ kind: 'refused', reason: 'fenced' });
  });

  it('rule *Clocks*: a clock set back far behind its own timestamps refuses them like a stranger', async () => {
    const { clock, issuer } = setUp();
    await issuer.issue();
    clock.jump(-2_000);
    expect(await issuer.issue()).toEqual({ kind: 'refused', reason: 'drift' });
  });

  it.each([
    ['storage', new Error('EIO')],
    ['disk-full', new KvError('disk-full', 'no room')],
  ])(
    'a disk that does not take the ceiling refuses the timestamp: %s; the next one tries again',
    async (reason, error) => {
      const { issuer, disk } = setUp();
      disk.error = error;
      expect(await issuer.issue()).toEqual({ kind: 'refused', reason });
      disk.error = undefined;
      expect(await issuer.issue()).toMatchObject({ kind: 'issued' });
    },
  );
});

describe('rule *Bounds*: bounds of a timestamp', () => {
  it('rule *Bounds*: above what was asked, not above what is allowed (boundary conditions)', async () => {
    const { issuer } = setUp();
    const now = timestampOf(startMs);
    const above = await issuer.issue({ above: plusMs(now, 100) });
    expect(above).toEqual({ kind: 'issued', timestamp: plusMs(now, 100) + 1 });
    const next = (plusMs(now, 100) + 2) as Timestamp;
    const bounds = { above: plusMs(now, 100), notAfter: next };
    expect(await issuer.issue(bounds)).toEqual({ kind: 'issued', timestamp: next });
    expect(await issuer.issue(bounds)).toEqual({ kind: 'refused', reason: 'upper-bound' });
    expect(await issuer.issue({ above: plusMs(now, 501) })).toEqual({ kind: 'refused', reason: 'drift' });
  });

  it("rule *Bounds*: one caller's lower bound does not push the next caller beyond its upper bound", async () => {
    const { issuer } = setUp();
    const now = timestampOf(startMs);
    await issuer.issue({ above: plusMs(now, 495) });
    expect(await issuer.issue({ notAfter: plusMs(now, 1) })).toMatchObject({ kind: 'issued' });
  });
});

it('counts a refusal for lack of votes among those of the clock', () => {
  const counters = createCounters();
  countRefusal(counters, { kind: 'refused', reason: 'unvouched' });
  expect(counters.driftRefusals).toBe(1);
});
