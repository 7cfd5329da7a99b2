import type { DeliberateBug } from './deliberate-bug.js';
import { type Replacement, replacing } from './seams.js';

const commit = 'replication/coordinator/transactions/commit.js';
const room = 'replication/coordinator/transactions/room.js';

function bug(name: string, breaks: string, replacement: Replacement): DeliberateBug {
  return {
    name,
    breaks,
    rule: 'Making room',
    checker: 'full',
    profile: 'making-room',
    ...replacing(replacement),
  };
}

/** Bugs of commits that pass a full node or quota. */
export const roomBugs: readonly DeliberateBug[] = [
  bug(
    'room-not-told-to-owners',
    'full owners refuse the intents of a commit that frees more than it stores',
    {
      file: 'replication/coordinator/updates/ballot.js',
      code: 'freeing: freeingOf(proposals)',
      instead: 'freeing: undefined',
    },
  ),
  bug('any-delete-passes-a-quota', 'a commit passes a full quota although it stores more than it frees', {
    file: room,
    code: 'this.#ofQuotas.get(prefix) < 0',
    instead: 'true',
  }),
  bug(
    'room-counts-on-all-owners',
    'a commit that frees memory on some nodes may store on others, which are full',
    {
      file: room,
      code: 'this.#ofMembers.get(member) < 0',
      instead: '[...this.#ofMembers.values()].some((bytes) => bytes < 0)',
    },
  ),
  bug(
    'full-third-owner-ignored',
    'two owners with freed room store what a full third one has to take later',
    {
      file: 'replication/replica/owners-headroom.js',
      code: 'headroom.putBytes === 0',
      instead: 'false',
    },
  ),
  bug(
    'room-not-measured-again',
    'a commit counts on an old value that was deleted meanwhile, and stores more than it frees',
    {
      file: commit,
      code: 'actual.makes(key, room)',
      instead: 'true',
    },
  ),
];
