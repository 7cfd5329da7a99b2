import type { TargetOptions } from '../load/target.js';

export const peerPrograms = ['redis-server', 'etcd'] as const;

/** A contender is a system at one setting. It has a column in the tables, and a line in the plot. */
export interface Contender extends Pick<TargetOptions, 'system' | 'durability'> {
  readonly name: string;
  /** The contender is left out unless this program is on the PATH. */
  readonly program?: (typeof peerPrograms)[number];
}

/** The contenders that answer before a write is synced come first. */
export const contenders: readonly Contender[] = [
  { name: 'kv interval', system: 'kv', durability: 'interval' },
  { name: 'Redis everysec', system: 'ioredis', durability: 'interval', program: 'redis-server' },
  { name: 'kv always', system: 'kv', durability: 'always' },
  { name: 'kv always, quorum', system: 'kv-quorum', durability: 'always' },
  { name: 'Redis always', system: 'ioredis', durability: 'always', program: 'redis-server' },
  { name: 'etcd', system: 'etcd', durability: 'always', program: 'etcd' },
];
