import { describe, expect, it } from '@jest/globals';
import { KvError, type Outcome } from '@kv/errors';
import type { Timestamp } from '@kv/hlc';
import { DeleteRequest, ReplicaWriteRequest } from '@kv/proto';
import { createHistoryRecorder } from '@kv/testing/checkers';

import { clockFaults } from '../faults/clock-faults.js';
import type { FaultSurroundings } from '../faults/fault.js';
import type { Machine } from '../machines/machine.js';
import type { PlannedFault } from '../plan/plan.js';
import { epochMs, SimulatedClock } from '../world/simulated-clock.js';
import { World } from '../world/world.js';
import { EvidenceCollector } from './evidence.js';

const key = Buffer.from('k');
const operationId = Buffer.alloc(16, 7);
const version = { timestamp: 5_000 as Timestamp, node: 1 };

/** Sets up the evidence for one delete that a client has requested. */
function requested({ judgesDurability }: { readonly judgesDurability: boolean }) {
  const world = new World({});
  const recorder = createHistoryRecorder({ purges: false }, { clock: { nowMs: () => world.nowMs } });
  const options = { replicationFactor: 3, partitions: 1, judgesDurability };
  const evidence = new EvidenceCollector(options, { recorder, world });
  const write = recorder.write({ client: 1, key: 'k', level: 'quorum', value: undefined });
  evidence.requested(operationId, write);
  return { evidence, recorder, write, world };
}

/** Returns the stamps recorded for a delete that was stamped in an attempt that ended with this outcome. */
function collected(outcome: Outcome, { stampNotAfter = 6_000, isWritten = false } = {}) {
  const { evidence, recorder, write } = requested({ judgesDurability: false });
  evidence.sending({ key, operationId, version, round: 1 });
  const request = DeleteRequest.fromPartial({ key, operationId, stampAbove: 4_000, stampNotAfter });
  const error = new KvError('clock-drift', 'refused', { outcome });
  evidence.answered({ method: 'kv.Delete', request, response: undefined, error });
  if (isWritten) evidence.appended({ key: 'k', stamp: version, version, operationId: undefined });
  evidence.settle();
  write.ended({ outcome: 'unknown' });
  return recorder.history().operations.flatMap((one) => ('stamps' in one ? one.stamps : []));
}

describe('the evidence of a run', () => {
  it('takes two owners that stored a write for its acknowledgement', () => {
    const { evidence, recorder, write } = requested({ judgesDurability: true });
    evidence.acknowledgedAtQuorum(ReplicaWriteRequest.fromPartial({ key, operationId, version }));
    write.ended({ outcome: 'ok', version, previous: { kind: 'not-asked' } });
    const { acknowledgements } = recorder.history().evidence;
    expect(acknowledgements).toMatchObject([{ operation: write.id, holders: 0, required: 2 }]);
  });

  it('disowns the stamps of an attempt that was answered not-applied and that no replica wrote', () => {
    expect(collected('not-applied')).toEqual([{ version, disowned: true }]);
  });

  it('keeps those that a replica wrote, of other attempts, and of what may have been applied', () => {
    expect(collected('not-applied', { isWritten: true })).toMatchObject([{ disowned: false }]);
    expect(collected('not-applied', { stampNotAfter: 4_500 })).toMatchObject([{ disowned: false }]);
    expect(collected('unknown')).toMatchObject([{ disowned: false }]);
  });
});

describe('the bound on versions ahead of true time', () => {
  /** Lets some of three clocks jump forward, and corrects them. An amount of 0.53 is 3.1 s, and 0.6 is 6.8 s. */
  async function afterJumps(amounts: readonly number[]): Promise<EvidenceCollector> {
    const { evidence, world } = requested({ judgesDurability: false });
    const machines = [0, 0, 0].map((skewMs) => ({ clock: new SimulatedClock(world, { skewMs, rate: 1 }) }));
    evidence.machines = machines as unknown as Machine[];
    const surroundings = { evidence, machines: evidence.machines } as FaultSurroundings;
    const undos = amounts.map((amount, target) =>
      clockFaults['clock-jump-forward']({ amount, target } as PlannedFault, surroundings),
    );
    for (const undo of undos) await (await undo)!();
    return evidence;
  }

  it('grows by the error that a majority of the clocks has shared, and no further', async () => {
    const evidence = await afterJumps([0.53, 0.532]);
    expect(evidence.tooFarAheadMs(epochMs + 3_200, 0)).toBeUndefined();
    expect(evidence.tooFarAheadMs(epochMs + 5_300, 0)).toBe(5_300);
  });

  it.each([
    ['one clock jumps', [0.53]],
    ['two clocks jump to different times', [0.53, 0.6]],
  ])('stays if %s', async (_, amounts) => {
    expect((await afterJumps(amounts)).tooFarAheadMs(epochMs + 2_001, 0)).toBe(2_001);
  });
});
