import type { ImportClient } from './ports.js';

export interface Flight {
  /** The hash of the key. */
  readonly hash: number;
  readonly bytes: number;
}

/** Limits the writes in flight by number, by bytes and by the client's back pressure, and runs the writes of one key in their order. */
export interface InFlight<Write> {
  /** Returns a promise if the write cannot begin at once. Wait for that before you start another. */
  start(write: Write): Promise<void> | undefined;
  /** Call this once for each write that has begun, when it is over. */
  end(write: Write): void;
  /** Resolves once all writes have ended. */
  drained(): Promise<void>;
}

/** No write begins while this many bytes are in flight. With the largest value on top, that is below the 24 MiB that a node takes from one connection. */
const bytesMax = 8 * 1024 * 1024;

export function createInFlight<Write extends Flight>(
  limit: { readonly concurrency: number },
  client: Pick<ImportClient, 'needsDrain' | 'drained'>,
  run: (write: Write) => void,
): InFlight<Write> {
  const hashes = new Set<number>();
  let bytesInFlight = 0;
  let wake: (() => void) | undefined;

  function nextEnd(): Promise<void> {
    return new Promise((resolve) => {
      wake = resolve;
    });
  }

  /** If two lines have the same key, the later one has to win, so it waits for the earlier one. */
  const isBlocked = (hash: number): boolean =>
    hashes.size >= limit.concurrency || bytesInFlight >= bytesMax || hashes.has(hash);

  async function room(hash: number): Promise<void> {
    while (isBlocked(hash)) await nextEnd();
    if (client.needsDrain === true) await client.drained?.();
  }

  function begin(write: Write): void {
    hashes.add(write.hash);
    bytesInFlight += write.bytes;
    run(write);
  }

  return {
    start(write) {
      if (isBlocked(write.hash) || client.needsDrain === true)
        return room(write.hash).then(() => begin(write));
      begin(write);
      return undefined;
    },
    end({ hash, bytes }) {
      hashes.delete(hash);
      bytesInFlight -= bytes;
      wake?.();
      wake = undefined;
    },
    async drained() {
      while (hashes.size > 0) await nextEnd();
    },
  };
}
