import { formatLevels } from '@kv/storage';

/** The level of rules that every member must know before a cluster uses each feature (rules 33, 36 and 57). */
export const ruleLevels = {
  views: 1,
  updates: formatLevels.updates,
  transactions: formatLevels.transactions,
  homes: 4,
  nextStamp: 4,
  largeCommits: 4,
  exports: 4,
  largeValues: formatLevels.largeValues,
} as const;
