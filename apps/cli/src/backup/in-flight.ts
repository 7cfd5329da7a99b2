import type { CliClient } from '../io.js';

/** Limits the writes in flight by number, by bytes and by the client's back pressure, and runs the writes of one key in their order. */
export interface InFlight {
  /** Resolves once the write has begun. Wait for that before you start another. The write must not reject. */
  start(record: { readonly name: string; readonly bytes: number }, write: () => Promise<void>): Promise<void>;
  /** Resolves once all writes have ended. */
  drained(): Promise<void>;
}

/** The most bytes of keys and values in flight. A node refuses more than 24 MiB from one connection as `overloaded`. */
const bytesMax = 8 * 1024 * 1024;

export function createInFlight(max: number, client: Pick<CliClient, 'needsDrain' | 'drained'>): InFlight {
  const names = new Set<string>();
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
      while (names.size >= max || bytesInFlight >= bytesMax || names.has(name)) await nextEnd();
      if (client.needsDrain === true) await client.drained?.();
      names.add(name);
      bytesInFlight += bytes;
      void write().then(() => {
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
