import { expect, it } from '@jest/globals';
import { StatusResponse } from '@kv/proto';

import type { Member } from '../membership/views/members.js';
import { isSafeToRestart } from './safe-to-restart.js';

it.each<[string, number, Partial<StatusResponse> | undefined, boolean]>([
  ['is down', 2, undefined, false],
  ['does not serve yet', 2, { serving: false }, false],
  ['rebuilds a partition that they share', 2, { serving: true, damagedPartitions: [0] }, false],
  ['rebuilds another partition', 2, { serving: true, damagedPartitions: [1] }, true],
  ['is down and shares nothing', 4, undefined, true],
])('a restart while another member %s', (_, other, state, isSafe) => {
  const survey = [1, 2, 3, 4].map((number) => ({
    member: { number } as Member,
    status:
      number === other ? state && StatusResponse.create(state) : StatusResponse.create({ serving: true }),
  }));
  const owners = [
    [1, 2, 3],
    [2, 3, 4],
  ];
  const sets = { members: [1, 2, 3, 4], voters: [1, 2, 3, 4], copies: 3, owners, isRecovery: false };
  expect(isSafeToRestart({ self: 1, sets }, survey)).toBe(isSafe);
});
