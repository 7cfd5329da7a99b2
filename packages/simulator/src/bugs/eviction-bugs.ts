import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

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
  {
    name: 'absent-limit-ignored',
    breaks: 'the memory limit of an owner that does not answer no longer counts, so the cache outgrows it',
    rule: 'Eviction',
    checker: 'eviction',
    profile: 'cache-absence',
    composition: () => ({ evictorPorts: (ports) => ({ ...ports, lastMemoryLimitOf: () => undefined }) }),
  },
  {
    name: 'absent-limit-not-stored',
    breaks: 'a member that restarts forgets the memory limit of an absent owner',
    rule: 'Eviction',
    checker: 'eviction',
    profile: 'cache-absence',
    ...replacing({
      file: 'node/membership/admission/member-memory.js',
      code: 'remembered: this.all(),',
      instead: 'remembered: this.all().map((entry) => ({ ...entry, memoryBytesMax: undefined })),',
    }),
  },
];
