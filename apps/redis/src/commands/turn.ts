/** The place of a command among those of its connection. */
export interface Turn {
  /** Identifies the connection: all its commands have the same object here. */
  readonly pipeline: {
    /** The keys of the commits in flight that begin with a command of this connection. */
    committingKeys: number;
    /** When another writer last won a key on which a command of this connection worked or waited. */
    conflictAtMs: number;
  };
  /** True once every earlier command of the connection has been answered. */
  readonly isFirst: boolean;
  /** The monotonic time by which the command must be answered. While the command may wait, it moves on with the clock. */
  readonly deadlineMs: number;
  /** True while the command is tried again in place of a `TRYAGAIN`. That ends with its time to wait, and with its connection. */
  readonly mayWait: boolean;
  wakeWhenFirst(waiter: Waiter): void;
}

export interface Waiter {
  wake(): void;
}
