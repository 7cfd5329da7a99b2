import { type Manifest, type ManifestFile, syncedSinceIncarnation } from '../format/manifest.js';
import type { Damage } from './damage.js';

/** Tracks the partitions that may have lost acknowledged records, and the incarnation of the directory. */
export interface SuspectMarks {
  readonly partitions: ReadonlySet<number>;
  /** The partitions that are suspect because their files were damaged or missing. */
  readonly damaged: ReadonlySet<number>;
  readonly incarnation: number;
  /** See `StorageEngine.syncedSinceIncarnation`. */
  readonly syncedSinceIncarnation: number;
  /** Marks the partitions at once, and resolves when the marks are durable. */
  mark(partitions: readonly number[]): Promise<void>;
  /** Returns a function that durably clears the marks, except those that were set after this call. */
  clear(partitions: readonly number[]): () => Promise<void>;
  /** Begins the incarnation, and marks all partitions. */
  begin(incarnation: number): Promise<void>;
}

/** A member's own incarnations are odd. Even ones are given by peers who purge without it (protocol rule *Absent owners*). */
export function nextIncarnation(incarnation: number): number {
  return incarnation + 1 + (incarnation % 2);
}

/** Returns the manifest's fields for these marks. */
export function marksOf(marks: {
  readonly suspect: Iterable<number>;
  readonly damaged: Iterable<number>;
}): Pick<Manifest, 'suspect' | 'damaged'> {
  const damaged = sorted(marks.damaged);
  return { suspect: sorted(marks.suspect), damaged: damaged.length === 0 ? undefined : damaged };
}

/** Leaves out the partitions whose suspect marks an older release has cleared. */
export function damagedIn({ suspect, damaged = [] }: Manifest): number[] {
  const suspects = new Set(suspect);
  return damaged.filter((partition) => suspects.has(partition));
}

type Found = Pick<Damage, 'partitions' | 'inFiles'>;

/**
 * @param manifest is absent for an engine without files
 * @param found the partitions that recovery found damaged, whose marks may not be durable yet
 */
export function createSuspectMarks(
  { partitions }: { readonly partitions: number },
  manifest?: ManifestFile,
  found?: Found,
): SuspectMarks {
  return new ManifestMarks(partitions, manifest, found);
}

class ManifestMarks implements SuspectMarks {
  readonly partitions: Set<number>;
  readonly damaged: Set<number>;
  readonly #count: number;
  readonly #manifest: ManifestFile | undefined;
  #volatileIncarnation = 1;
  /** When a partition was marked last: a clearing that began before must not take that mark away. */
  readonly #markedAt = new Map<number, number>();
  #marks = 0;

  constructor(count: number, manifest: ManifestFile | undefined, found: Found | undefined) {
    this.partitions = new Set([...(manifest?.current.suspect ?? []), ...(found?.partitions ?? [])]);
    this.damaged = new Set([...(manifest ? damagedIn(manifest.current) : []), ...(found?.inFiles ?? [])]);
    this.#count = count;
    this.#manifest = manifest;
  }

  get incarnation(): number {
    return this.#manifest?.incarnation ?? this.#volatileIncarnation;
  }

  get syncedSinceIncarnation(): number {
    return this.#manifest ? syncedSinceIncarnation(this.#manifest.current) : this.#volatileIncarnation;
  }

  mark(marked: readonly number[]): Promise<void> {
    this.#add(marked);
    return this.#note({});
  }

  clear(cleared: readonly number[]): () => Promise<void> {
    const before = this.#marks;
    const goes = (partition: number): boolean => (this.#markedAt.get(partition) ?? 0) <= before;
    return async () => {
      await this.#manifest?.update((current) => {
        const gone = new Set(cleared.filter(goes));
        const stays = (partition: number): boolean => !gone.has(partition);
        return marksOf({ suspect: current.suspect.filter(stays), damaged: damagedIn(current).filter(stays) });
      });
      for (const partition of cleared.filter(goes)) {
        this.partitions.delete(partition);
        this.damaged.delete(partition);
      }
    };
  }

  async begin(incarnation: number): Promise<void> {
    this.#add(Array.from({ length: this.#count }, (_, partition) => partition));
    await this.#note({ incarnation });
    this.#volatileIncarnation = incarnation;
  }

  #add(marked: Iterable<number>): void {
    this.#marks += 1;
    for (const partition of marked) {
      this.partitions.add(partition);
      this.#markedAt.set(partition, this.#marks);
    }
  }

  #note(change: { readonly incarnation?: number }): Promise<void> {
    const marked = (current: Manifest): Partial<Manifest> => ({
      ...change,
      ...marksOf({ suspect: this.partitions, damaged: damagedIn(current) }),
    });
    return this.#manifest?.update(marked) ?? Promise.resolve();
  }
}

function sorted(partitions: Iterable<number>): number[] {
  return [...new Set(partitions)].sort((a, b) => a - b);
}
