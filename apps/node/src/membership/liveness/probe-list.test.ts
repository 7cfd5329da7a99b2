import { expect, it } from '@jest/globals';
import { firstView } from '@kv/membership';

import { PeerStates } from './peer-state.js';
import { ProbeList, type ProbeListPorts } from './probe-list.js';

it('lists a distant voter until it has seen how far the log is synced', () => {
  const founders = Array.from('abcdefghi', (id) => ({ id, address: id }));
  const view = firstView(founders, { partitions: 1, replicationFactor: 1 });
  const heartbeat = { isAdmitted: true, isIntact: true, suspect: new Set() };
  const heartbeats = new Map(view.layout.members.map((member) => [member, heartbeat]));
  const peerStates = new PeerStates();
  const engine = { logSequence: 7, syncedSequence: 6 };
  const list = new ProbeList({
    views: { self: 8, view, isMember: true },
    peerStates,
    engine,
    changer: { heartbeats: () => heartbeats },
    clockFence: { isUndisputed: () => true },
  } as unknown as ProbeListPorts);
  peerStates.of(9).acceptedLog = { ...engine };
  expect(list.now()(9)).toBe(false);
  engine.syncedSequence = 7;
  expect(list.now()(9)).toBe(true);
});
