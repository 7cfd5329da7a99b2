import type { Operation } from '@kv/proto';

import type { DeliberateBug } from './deliberate-bug.js';
import { changingConnections } from './seams.js';

const ofImports = { rule: 'Bounds', checker: 'later-wins', profile: 'imports' } as const;

/**
 * Bugs in the groups of puts that an import sends. With each, a late put overwrites a later line of its key.
 */
export const importBugs: readonly DeliberateBug[] = [
  {
    name: 'group-without-upper-bound',
    breaks: 'the puts of a group that was given up get their timestamps however late they arrive',
    ...ofImports,
    ...withoutBound('stampNotAfter'),
  },
  {
    name: 'group-not-abandoned',
    breaks: 'the puts of a group need not lie above the bound of an earlier write whose outcome is unknown',
    ...ofImports,
    ...withoutBound('stampAbove'),
  },
];

/** Removes a bound from each put that has no operation id, as those of a group have none. */
function withoutBound(
  bound: 'stampAbove' | 'stampNotAfter',
): Pick<DeliberateBug, 'composition' | 'clientTransport'> {
  const change = (operation: Operation): Operation => {
    const { put } = operation;
    return put?.operationId.length === 0 ? { ...operation, put: { ...put, [bound]: 0 } } : operation;
  };
  return {
    composition: () => ({}),
    clientTransport: changingConnections((sound) => ({
      exchange: (operations, sink) => sound.exchange(operations.map(change), sink),
    })),
  };
}
