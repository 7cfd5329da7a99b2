import type { TargetOptions } from '../cluster/step.js';

/** A system at one setting: a column of the tables, and a line of the plot. */
export interface Contender extends Pick<TargetOptions, 'system' | 'durability'> {
  readonly name: string;
  /** The program that must be installed for it. */
  readonly program?: 'redis-server' | 'etcd';
}

/** Those that answer before a write is synced come first. */
export const contenders: readonly Contender[] = [
  { name: 'kv interval', system: 'kv', durability: 'interval' },
  { name: 'Redis everysec', system: 'ioredis', durability: 'interval', program: 'redis-server' },
  { name: 'kv always', system: 'kv', durability: 'always' },
  { name: 'Redis always', system: 'ioredis', durability: 'always', program: 'redis-server' },
  { name: 'etcd', system: 'etcd', durability: 'always', program: 'etcd' },
];
