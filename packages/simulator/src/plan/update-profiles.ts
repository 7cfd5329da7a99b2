import type { Profile } from './profiles.js';

const updating = { hasUpdates: true, scanShare: 0.015, ttlMsMax: 300, sequencesLeast: 2 } as const;

/** Runs whose clients mix updates with plain operations (rules 26 to 34). */
export const updateProfiles = {
  updates: { ...updating, faults: { network: 3 }, hasWideSkews: true },
} as const satisfies Record<string, Profile>;
