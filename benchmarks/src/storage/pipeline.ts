/** Keeps a bounded amount of work in flight, and waits for the oldest first. */
export interface Pipeline {
  /** Resolves once there is room for more. */
  add(work: Promise<unknown> | undefined): Promise<void> | undefined;
  /** Resolves once all is done. */
  drained(): Promise<void>;
}

/** Without a pipeline, a system that writes in the background would be idle while its caller prepares the next group. */
export function createPipeline(depth: number): Pipeline {
  const inFlight: Promise<unknown>[] = [];
  const oldestDone = async (): Promise<void> => {
    await inFlight.shift();
  };
  return {
    add(work) {
      if (work === undefined) return undefined;
      // Work that fails before it is awaited would otherwise be an unhandled rejection.
      work.catch(() => undefined);
      inFlight.push(work);
      return inFlight.length >= depth ? oldestDone() : undefined;
    },
    async drained() {
      while (inFlight.length > 0) await oldestDone();
    },
  };
}
