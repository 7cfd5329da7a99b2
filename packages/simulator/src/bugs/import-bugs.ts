import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const file = 'client/operations/put-group.js';
const ofImports = { rule: '11', checker: 'later-wins', profile: 'imports' } as const;

/** Bugs in the groups of puts that an import sends. With each, a late put overwrites a later line of its key. */
export const importBugs: readonly DeliberateBug[] = [
  {
    name: 'group-without-upper-bound',
    breaks: 'the puts of a group that was given up get their timestamps however late they arrive',
    ...ofImports,
    ...replacing({ file, code: 'put.stampNotAfter = this.#range.stampNotAfter;', instead: '' }),
  },
  {
    name: 'group-not-abandoned',
    breaks: 'later writes need not lie above the bound of a group whose outcome is unknown',
    ...ofImports,
    ...replacing({ file, code: 'super.end(end);', instead: '' }),
  },
];
