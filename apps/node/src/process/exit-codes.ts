/** The exit codes of `kv-node`. Scripts and supervisors depend on them. */
export const exitCodes = {
  /** The node stopped as asked, by a signal or by the end of its parent. `--help` and `--version` also exit with this code. */
  stopped: 0,
  /** The node could not stop in time, or could not start for a reason that has no code of its own. */
  failed: 1,
  /** A flag or an environment variable is wrong. */
  usage: 2,
  /** Another process listens on the port, or the address is not one of this machine. */
  addressInUse: 3,
  /** The data directory belongs to another node or cluster, is in use, damaged or not writable. */
  dataDirectory: 4,
  /** The node has a defect: an exception was not caught. */
  internal: 70,
  /** The disk failed: what was written can no longer be made durable. */
  diskFailed: 74,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
