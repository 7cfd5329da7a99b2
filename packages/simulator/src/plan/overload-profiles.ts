import type { Profile } from './profile.js';

const overloaded = { faults: {}, nodes: [3], isLocal: true, waitsLong: true, purging: 'never' } as const;

/** These runs have a burst in place of planned operations and faults. */
export const overloadProfiles = {
  overload: { ...overloaded, overload: { nodesDown: 0 } },
  'overload-node-down': { ...overloaded, overload: { nodesDown: 1 } },
  'overload-any-call': {
    ...overloaded,
    memoryBytesMax: 2 ** 30,
    overload: { nodesDown: 0, hasAnyCall: true },
  },
  'overload-slow-nodes': { ...overloaded, overload: { nodesDown: 0, hasSlowNodes: true } },
  'overload-quorum': { ...overloaded, overload: { nodesDown: 0, writeLevel: 'quorum' } },
  'overload-quorum-node-down': { ...overloaded, overload: { nodesDown: 1, writeLevel: 'quorum' } },
} as const satisfies Record<string, Profile>;
