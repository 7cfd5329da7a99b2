import type { DeliberateBug } from './deliberate-bug.js';

/** Bugs in how a cache makes room. */
export const evictionBugs: readonly DeliberateBug[] = [
  {
    name: 'own-prefixes-decide',
    breaks: 'a member evicts under its own prefixes, whatever the other owners name',
    rule: 'Eviction',
    checker: 'eviction',
    profile: 'cache',
    composition: () => ({
      evictorPorts: (ports) => ({
        ...ports,
        answerOf: (member) => {
          const { eviction } = ports.answerOf(member) ?? {};
          return eviction && { eviction: { ...eviction, prefixes: [''] } };
        },
      }),
    }),
  },
  {
    name: 'evicted-on-one-replica',
    breaks: 'an eviction counts as done when one replica has stored it, so the value can come back',
    rule: 'Eviction',
    checker: 'durable',
    profile: 'cache',
    composition: () => ({
      evictorPorts: (ports) => ({
        ...ports,
        coordinator: { delete: (request) => ports.coordinator.delete({ ...request, consistency: 'one' }) },
      }),
    }),
  },
];
