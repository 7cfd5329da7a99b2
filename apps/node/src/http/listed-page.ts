import type { KeyPage, KeyRow } from '@kv/console';
import type { RangeRequest, RangeResponse, ScanEntry, WatchResponse } from '@kv/proto';
import { type KeyName, keyNamed, nameOf } from '@kv/watch';

import { consolePageKeysMax } from '../limits.js';
import { asBuffer } from '../messages/wire-bytes.js';
import { escaped, keyText, previewOf } from './byte-text.js';

/** Reads the first entries from this key on, up to the end of the prefix. */
export type ReadRange = (request: Pick<RangeRequest, 'from' | 'limit'>) => Promise<RangeResponse>;

/** A page keeps one row more than it shows. That row tells that another page follows. */
const rowsMax = consolePageKeysMax + 1;

/**
 * One page of the console's list: a row for every key from its start up to a horizon. Changes below the horizon are applied to the rows.
 * New keys pull the horizon in, and `fill` pushes it out after keys have gone. So the page costs the same however large its prefix is.
 */
export class ListedPage {
  readonly #from: KeyName;
  readonly #read: ReadRange;
  readonly #rows = new Map<KeyName, KeyRow>();
  /** The first key beyond the known rows. It is undefined if the rows reach the end of the prefix. */
  #horizon: KeyName | undefined;
  #isFilling = false;

  constructor(from: Uint8Array, read: ReadRange) {
    this.#from = nameOf(from);
    this.#horizon = this.#from;
    this.#read = read;
  }

  /** Returns whether a change of this key may affect the page. During `fill` the end of the page is not known yet. */
  readonly wants = (key: KeyName): boolean => key >= this.#from && (this.#isFilling || this.#isKnown(key));

  apply({ entries, gone }: Pick<WatchResponse, 'entries' | 'gone'>): void {
    for (const key of gone) this.#rows.delete(nameOf(key));
    for (const entry of entries) {
      const key = nameOf(entry.key);
      if (this.wants(key)) this.#rows.set(key, rowOf(entry));
    }
    const surplus = this.#keys().slice(rowsMax);
    for (const key of surplus) this.#rows.delete(key);
    this.#horizon = surplus[0] ?? this.#horizon;
  }

  /** Reads the rows that are missing, and returns the page. */
  async fill(): Promise<KeyPage> {
    this.#isFilling = true;
    while (this.#horizon !== undefined && this.#rows.size < rowsMax) {
      const { entries, next } = await this.#read({
        from: keyNamed(this.#horizon),
        limit: rowsMax - this.#rows.size,
      });
      this.#horizon = next.length === 0 ? undefined : nameOf(next);
      this.apply({ entries, gone: [] });
    }
    this.#isFilling = false;
    const shown = this.#keys().slice(0, consolePageKeysMax);
    return {
      rows: shown.map((key) => this.#rows.get(key)!),
      next: this.#rows.size > shown.length ? escaped(keyNamed(shown.at(-1)!)) : undefined,
    };
  }

  #isKnown(key: KeyName): boolean {
    return this.#horizon === undefined || key < this.#horizon;
  }

  /** Names have a character for each byte, so they sort as their keys do. */
  #keys(): KeyName[] {
    return [...this.#rows.keys()].sort();
  }
}

function rowOf({ key, value, expiresAtMs }: ScanEntry): KeyRow {
  return { ...keyText(asBuffer(key)), preview: previewOf(asBuffer(value)), bytes: value.length, expiresAtMs };
}
