import { KvError } from '@kv/client';

import { largeCommandWindow, viewBytesMax } from '../limits.js';
import { bulk } from '../resp/reply.js';
import { type Entry, isSameVersion, storedBytesOf } from '../values/value.js';

/** The stored entries that have been fetched for one commit. */
export class FetchedEntries {
  readonly #entries = new Map<string, Entry | undefined>();
  #bytes = 0;

  has(name: string): boolean {
    return this.#entries.has(name);
  }

  get(name: string): Entry | undefined {
    return this.#entries.get(name);
  }

  /** Fetches entries, and returns whether any of them is new or has changed. A key is skipped if `read` gives `unreadable`. @throws KvError */
  async fetch(
    names: readonly string[],
    read: (key: Buffer, name: string) => Promise<Entry | undefined | 'unreadable'>,
  ): Promise<boolean> {
    let hasChanged = false;
    const fetchOne = async (name: string): Promise<void> => {
      const entry = await read(bulk(name), name);
      const known = this.get(name);
      if (entry === 'unreadable' || (this.has(name) && isSameVersion(entry?.version, known?.version))) return;
      this.#entries.set(name, entry);
      this.#bytes += storedBytesOf(entry) - storedBytesOf(known);
      hasChanged = true;
    };
    for (let at = 0; at < names.length; at += largeCommandWindow) {
      await Promise.all(names.slice(at, at + largeCommandWindow).map(fetchOne));
      if (this.#bytes <= viewBytesMax) continue;
      const message = `a command, a transaction or a script may read ${viewBytesMax} bytes at once`;
      throw new KvError('invalid-argument', message, { outcome: 'not-applied' });
    }
    return hasChanged;
  }
}
