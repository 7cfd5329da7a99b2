import { describe, expect, it } from '@jest/globals';
import { firstView, type View, withFactor } from '@kv/membership';

import type { Machine } from '../machines/machine.js';
import { LossMonitor } from './loss-monitor.js';
import { PurgeMonitor } from './purge-monitor.js';
import { ViewMonitor } from './view-monitor.js';

const founders = ['a', 'b', 'c'].map((id) => ({ id, address: id }));
const first = firstView(founders, { partitions: 4, replicationFactor: 3 });
const joint = withFactor(first, 1, () => true);
const final: View = { ...joint, epoch: 3, layout: joint.next!, next: undefined };

/** Three copies have become one, a and b are gone, and c recovers. Returns the objections if it doubts every partition. */
function objections(knownToSurvivor: View, knownAtConfirmation = knownToSurvivor): string[] {
  const machines = founders.map(
    ({ id }, index) =>
      ({
        id,
        member: index + 1,
        isGone: id !== 'c',
        isServing: id === 'c',
        owns: () => true,
        isDoubtfulIn: () => false,
      }) as unknown as Machine,
  );
  const [a, , c] = machines as [Machine, Machine, Machine];
  const messages: string[] = [];
  const ports = { machines, object: (_: unknown, __: unknown, message: string) => messages.push(message) };
  const losses = new LossMonitor(ports, { nowMs: 0 });
  const views = new ViewMonitor(ports, { losses, purges: new PurgeMonitor(ports, losses) });
  for (const view of [first, joint, final]) views.adopted(a, view);
  views.adopted(c, knownToSurvivor);
  views.recoveryAnnounced({ lostPartitions: [], doubtfulPartitions: [0, 1, 2, 3] });
  views.adopted(c, knownAtConfirmation);
  views.adopted(c, { ...joint, epoch: 1_003, members: joint.members.slice(2), isRecovery: true });
  return messages;
}

describe('a recovery that doubts a partition of which the survivor is the only owner', () => {
  it('gives up too much if the survivor knows that', () => {
    expect(objections(final)).toEqual([expect.stringContaining('gives up more than was lost')]);
  });

  it('is right if the survivor has not heard how the change ended', () => {
    expect(objections(joint)).toEqual([]);
  });

  it('is right if the survivor hears of the end only after the announcement', () => {
    expect(objections(joint, final)).toEqual([]);
  });
});

describe('a second view for one epoch', () => {
  /** Members b and c have decided an epoch without a. The given ones lose their disks, and a decides it differently. */
  function objectionsAfterLoss(lost: readonly string[]): string[] {
    const machines = founders.map(
      ({ id }, index) => ({ id, member: index + 1, everLostData: lost.includes(id) }) as unknown as Machine,
    );
    const [a, ...others] = machines as [Machine, Machine, Machine];
    const messages: string[] = [];
    const ports = { machines, object: (_: unknown, __: unknown, message: string) => messages.push(message) };
    const losses = new LossMonitor(ports, { nowMs: 0 });
    const views = new ViewMonitor(ports, { losses, purges: new PurgeMonitor(ports, losses) });
    for (const view of [first, joint]) views.adopted(a, view);
    for (const machine of others) views.adopted(machine, final);
    for (const machine of others) if (machine.everLostData) views.adopted(machine, joint);
    views.adopted(a, { ...first, epoch: final.epoch });
    return messages;
  }

  it('is wrong while one member still has the first', () => {
    expect(objectionsAfterLoss(['b'])).toEqual(['epoch 3 has two views']);
  });

  it('is allowed if every member that had the first has lost its disk', () => {
    expect(objectionsAfterLoss(['b', 'c'])).toEqual([]);
  });
});
