/** Checkpoints of a running engine: one at a time, each replacing the one before together with the log below it. */
export interface Checkpoints {
  readonly running: boolean;
  /** Is true if nothing was appended since the last checkpoint. */
  readonly covered: boolean;
  /** The size of the current checkpoint, or 0 if there is none. */
  readonly bytes: number;
  /** The total size of all checkpoints since the engine was opened. */
  readonly bytesWritten: number;
  /** The time of the last checkpoint in Unix milliseconds, or 0 if none was taken since opening. */
  readonly lastAtMs: number;
  /**
   * Takes a checkpoint, or joins the one in progress.
   *
   * @param inBackground nobody waits for the checkpoint, so other work goes first
   */
  take(options?: { readonly inBackground?: boolean }): Promise<void>;
  /**
   * Writes the unchanged records anew in the background, which heals files that were damaged since they were read. It spends
   * no reserve, and a failure to write the new file leaves the log open.
   */
  rewrite(): Promise<void>;
  /**
   * Aborts a checkpoint in progress unless it is nearly done, and resolves once none is running. None can be
   * taken afterwards.
   */
  stop(): Promise<void>;
}

/** @param bytes the size of the checkpoint that the engine has read */
export function createNoCheckpoints(bytes: number): Checkpoints {
  return {
    running: false,
    covered: true,
    bytes,
    bytesWritten: 0,
    lastAtMs: 0,
    take: () => Promise.resolve(),
    rewrite: () => Promise.resolve(),
    stop: () => Promise.resolve(),
  };
}
