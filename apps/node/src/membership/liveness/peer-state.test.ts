import { expect, it } from '@jest/globals';

import { PeerState } from './peer-state.js';

it('counts the absence of a peer from the first probe that it missed', () => {
  const state = new PeerState();
  state.probeFailed(60_000);
  state.probeFailed(61_000);
  expect(state.absentSinceMs).toBe(60_000);
});
