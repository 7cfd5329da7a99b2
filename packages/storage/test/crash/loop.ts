/** What one job counted, by name; the sums over all jobs are printed. */
export type Tally = Readonly<Record<string, number>>;

export interface Job {
  readonly seed: number;
  /** The number of the job within its loop. */
  readonly index: number;
}

/** One kind of evidence: many independent jobs, each a function of its seed and number, so that any can be run again. */
export interface Loop {
  readonly name: string;
  /** Describes the faults, as a phrase that could follow "lost nothing over". */
  readonly title: string;
  /** The name of the count by which the loop is measured. A whole run fails if it stays below `minimum`. */
  readonly counts: string;
  readonly minimum: number;
  /** The number of jobs. Infinity means as many as it takes to reach the wanted count. */
  readonly jobs: number;
  /** No job starts after this time. It is a bound for slow machines, not a target. */
  readonly secondsMax: number;
  /**
   * Runs one job, and throws if it finds a fault. It returns `skipped` with a reason if it
   * cannot run on this machine.
   */
  run(job: Job): Promise<Tally | { readonly skipped: string }>;
}

/** What a worker process is asked, and what it answers. */
export interface WorkerRequest {
  readonly loop: string;
  readonly job: Job;
}

export type WorkerReply =
  | { readonly kind: 'done'; readonly tally: Tally }
  | { readonly kind: 'skipped'; readonly reason: string }
  | { readonly kind: 'failed'; readonly message: string };
