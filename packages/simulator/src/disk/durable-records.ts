import { compareVersions, type Version } from '@kv/hlc';
import type { MemoryFileSystem } from '@kv/testing';

import { type FoundRecord, scanRecords } from './record-scan.js';

/**
 * Tracks what one disk holds durably: for each key, the newest stamp whose record was in a file when that
 * file was synced. It does not trust the engine, so it also catches one that acknowledges before the sync.
 */
export class DurableRecords {
  readonly #newest = new Map<string, Version>();
  /** The newest stamps that the disk held before it lost data. */
  readonly #lost = new Map<string, Version>();
  /** The records that are written but not yet synced, by path. */
  readonly #pending = new Map<string, FoundRecord[]>();
  readonly #onAppended: (record: FoundRecord) => void;

  /** @param onAppended Is called for each record that is written, whether or not it is synced. */
  constructor(onAppended: (record: FoundRecord) => void) {
    this.#onAppended = onAppended;
  }

  written(path: string, parts: readonly Uint8Array[]): void {
    const pending = this.#pending.get(path) ?? [];
    this.#pending.set(path, pending);
    for (const part of parts) {
      scanRecords(part, (record) => {
        pending.push(record);
        this.#onAppended(record);
      });
    }
  }

  synced(path: string): void {
    for (const record of this.#pending.get(path) ?? []) keepNewest(this.#newest, record);
    this.#pending.delete(path);
  }

  renamed(from: string, to: string): void {
    const pending = this.#pending.get(from);
    this.#pending.delete(from);
    if (pending !== undefined) this.#pending.set(to, pending);
  }

  removed(path: string): void {
    this.#pending.delete(path);
  }

  /**
   * Call this just before the disk loses data. Its records were durable when they were acknowledged, and they
   * keep counting until the replica is rebuilt. Until then the guarantees cover the loss, and the replica
   * takes part in nothing.
   * @param again Whether the replica has not been rebuilt since its previous loss.
   */
  losesData({ again }: { readonly again: boolean }): void {
    if (!again) this.#lost.clear();
    for (const [key, stamp] of this.#newest) keepNewest(this.#lost, { key, stamp });
  }

  /** Rescans all files. Call it when the disk has changed other than by a file operation. */
  readAgain(fileSystem: MemoryFileSystem): void {
    this.#newest.clear();
    this.#pending.clear();
    for (const path of fileSystem.paths()) {
      scanRecords(fileSystem.contents(path), (record) => keepNewest(this.#newest, record));
    }
  }

  /**
   * Returns whether the disk holds this version of the key, or a newer one.
   * @param isDoubtful Whether the replica lost data and is not yet rebuilt. If so, the lost records count
   * too.
   */
  holds(key: string, version: Version, { isDoubtful }: { readonly isDoubtful: boolean }): boolean {
    return (
      isAtLeast(this.#newest.get(key), version) || (isDoubtful && isAtLeast(this.#lost.get(key), version))
    );
  }
}

function keepNewest(stamps: Map<string, Version>, { key, stamp }: Pick<FoundRecord, 'key' | 'stamp'>): void {
  if (!isAtLeast(stamps.get(key), stamp)) stamps.set(key, stamp);
}

function isAtLeast(held: Version | undefined, version: Version): boolean {
  return held !== undefined && compareVersions(held, version) >= 0;
}
