/**
 * Limits the writes in flight by number and by bytes, and runs the writes of one key in their order.
 *
 * The limit of the number adapts, like the window of TCP. It grows by one with each quick write, and shrinks by one with each slow
 * write. A fixed high limit would make records wait in a slow cluster's queues until their deadline.
 */
export interface InFlight {
  /** Resolves once the write has begun. Wait for that before you start another. The write must not reject. */
  start(record: { readonly name: string; readonly bytes: number }, write: () => Promise<void>): Promise<void>;
  /** Resolves once all writes have ended. */
  drained(): Promise<void>;
}

/** The limit begins here, and does not shrink below it. */
const limitMin = 64;

/** A write that takes longer than this, retries included, is slow. Nodes refuse a write that has waited for 400 ms, and it is sent again. */
const slowMs = 300;

/** The most bytes of keys and values in flight. A node refuses more than 24 MiB from one connection as `overloaded`. */
const bytesMax = 8 * 1024 * 1024;

export function createInFlight({
  max,
  nowMs,
}: {
  readonly max: number;
  readonly nowMs: () => number;
}): InFlight {
  const names = new Set<string>();
  const min = Math.min(limitMin, max);
  let limit = min;
  let bytesInFlight = 0;
  let wake: (() => void) | undefined;

  function nextEnd(): Promise<void> {
    return new Promise((resolve) => {
      wake = resolve;
    });
  }

  return {
    async start({ name, bytes }, write) {
      // If two lines have the same key, the later one has to win, so it waits for the earlier one.
      while (names.size >= limit || bytesInFlight >= bytesMax || names.has(name)) await nextEnd();
      names.add(name);
      bytesInFlight += bytes;
      const beganAtMs = nowMs();
      void write().then(() => {
        limit = nowMs() - beganAtMs > slowMs ? Math.max(min, limit - 1) : Math.min(max, limit + 1);
        names.delete(name);
        bytesInFlight -= bytes;
        wake?.();
        wake = undefined;
      });
    },
    async drained() {
      while (names.size > 0) await nextEnd();
    },
  };
}
