import { locks } from '../update-story.js';
import type { KnownBad } from './known-bad.js';

export const fencing: readonly KnownBad[] = [
  {
    name: 'a lock that was asked for later has a lower token',
    rejectedBy: ['fencing'],
    tell: (isBad) =>
      locks(
        { beganMs: 0, endedMs: 10, token: 9 },
        { beganMs: 1, endedMs: 30, token: 8 },
        { beganMs: isBad ? 11 : 9, endedMs: 20, token: 7 },
      ),
  },
  {
    name: 'two grants have one token',
    rejectedBy: ['fencing'],
    tell: (isBad) =>
      locks({ beganMs: 0, endedMs: 10, token: 7 }, { beganMs: 1, endedMs: 11, token: isBad ? 7 : 8 }),
  },
  {
    name: 'a lock is granted while its holder relies on it',
    rejectedBy: ['fencing'],
    tell: (isBad) =>
      locks(
        { beganMs: 0, endedMs: 10, token: 7, heldUntilMs: isBad ? 21 : 19 },
        { beganMs: 1, endedMs: 20, token: 8 },
      ),
  },
];
