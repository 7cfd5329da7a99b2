import { describe, expect, it } from '@jest/globals';
import { headOf, type RecordView } from '@kv/storage';

import { at, facts, recordAt } from '../../../test/model/core-harness.js';
import type { ReadReply } from '../../messages/replies.js';
import { soundDecisions } from '../../quorum/decisions.js';
import { chooseBase } from './base.js';

const floorAt = (tick: number) => facts({ purgeFloor: at(tick) });
const found = (record: RecordView, more = facts()): ReadReply => ({ kind: 'found', record, ...more });
const absent = (more = facts()): ReadReply => ({ kind: 'absent', ...more });

/** Chooses the base for a batch whose timestamps run from tick 50 to 60. */
function baseOf(promises: readonly ReadReply[], own?: RecordView) {
  const evidence = { promises, ballot: { timestamp: at(60), node: 1 }, first: at(50), own: () => own };
  return chooseBase(evidence, soundDecisions);
}

describe('the base of a ballot', () => {
  const [older, newer] = [recordAt(5), recordAt(10)];

  it('rule *Accept*: is the newest record that was shown', () => {
    expect(baseOf([found(newer), found(older)])).toMatchObject({ version: newer.version });
  });

  it('rule *Accept*: is a tombstone at the highest floor where no owner has a record', () => {
    const base = baseOf([absent(floorAt(20)), absent(floorAt(30))]);
    expect(base).toMatchObject({ value: undefined, version: { timestamp: at(30), node: 0 } });
  });

  it('rule *Accept*: is not a record that an owner in a later purge round lacks, unless it is above that floor', () => {
    expect(baseOf([found(newer), absent(floorAt(20))])).toBe('again');
    expect(baseOf([found(newer, floorAt(20)), absent(floorAt(20))])).toMatchObject({
      version: newer.version,
    });
    expect(baseOf([found(newer), absent(floorAt(8))])).toMatchObject({ version: newer.version });
  });

  it('rule *Accept*: must be below the first timestamp of the batch, not only below the ballot', () => {
    expect(baseOf([found(recordAt(55)), absent()])).toBe('again');
  });

  it('rule *Accept*: becomes a tombstone of the same version if it has expired by the time of any reply', () => {
    const expiring = recordAt(5, { expiresAtTick: 70 });
    expect(baseOf([found(expiring), absent()])).toMatchObject({ value: expiring.value });
    const base = baseOf([found(expiring), absent(facts({ hlcTime: at(70) }))]);
    expect(base).toMatchObject({ value: undefined, version: expiring.version });
  });

  it('is taken from the own copy where the owners showed its head, and only if that is the same record', () => {
    const head: ReadReply = { kind: 'head', head: headOf(newer), ...facts() };
    expect(baseOf([head, head], newer)).toMatchObject({ value: newer.value });
    expect(baseOf([head, head], older)).toBe('unseen');
  });
});
