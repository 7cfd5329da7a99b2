/** What the process ends with. */
export const exitCodes = {
  ok: 0,
  /** `get` of an absent key. */
  notFound: 1,
  /** The command line was wrong; nothing was done. */
  usage: 2,
  /** It did not succeed, or not completely. */
  failed: 3,
  /** A condition did not hold, or somebody else holds the lock; nothing was done. */
  refused: 4,
} as const;

/** One of `exitCodes`, or that of the command which `kv lock` ran. */
export type ExitCode = number;
