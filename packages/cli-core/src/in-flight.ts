import { hashKey } from '@kv/storage';

import type { ImportClient } from './ports.js';

/** Limits the writes in flight by number, by bytes and by the client's back pressure, and runs the writes of one key in their order. */
export interface InFlight {
  /** Returns a promise if the write cannot begin at once. Wait for that before you start another. The write must not reject. */
  start(key: Uint8Array, bytes: number, write: () => Promise<void>): Promise<void> | undefined;
  /** Resolves once all writes have ended. */
  drained(): Promise<void>;
}

/** No write begins while this many bytes are in flight. With the largest value on top, that is below the 24 MiB that a node takes from one connection. */
const bytesMax = 8 * 1024 * 1024;

export function createInFlight(max: number, client: Pick<ImportClient, 'needsDrain' | 'drained'>): InFlight {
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
    hashes.size >= max || bytesInFlight >= bytesMax || hashes.has(hash);

  async function room(hash: number): Promise<void> {
    while (isBlocked(hash)) await nextEnd();
    if (client.needsDrain === true) await client.drained?.();
  }

  function begin(hash: number, bytes: number, write: () => Promise<void>): void {
    hashes.add(hash);
    bytesInFlight += bytes;
    void write().then(() => {
      hashes.delete(hash);
      bytesInFlight -= bytes;
      wake?.();
      wake = undefined;
    });
  }

  return {
    start(key, bytes, write) {
      const hash = hashKey(key) | 0;
      if (isBlocked(hash) || client.needsDrain === true)
        return room(hash).then(() => begin(hash, bytes, write));
      begin(hash, bytes, write);
      return undefined;
    },
    async drained() {
      while (hashes.size > 0) await nextEnd();
    },
  };
}
