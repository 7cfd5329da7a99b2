/** The exit codes of the `kv` command. */
export const exitCodes = {
  ok: 0,
  /** The key or the user does not exist. */
  notFound: 1,
  /** The command line was wrong; nothing was done. */
  usage: 2,
  /** The command failed, or succeeded only in part. */
  failed: 3,
  /** A condition did not hold, or somebody else holds the lock; nothing was done. */
  refused: 4,
} as const;

/** One of `exitCodes`, or that of the command which `kv lock` ran. */
export type ExitCode = number;
