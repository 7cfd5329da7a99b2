import { KvError } from '@kv/errors';
import { zeroTimestamp } from '@kv/hlc';

import {
  type Manifest,
  type ManifestFile,
  type PurgeFloors,
  syncedSinceIncarnation,
} from '../format/manifest.js';
import type { ResolvedEngineOptions } from '../options.js';
import type { Replayed } from './replay.js';
import { damagedIn, marksOf, nextIncarnation } from './suspect-marks.js';

/**
 * Records in the manifest what an opening has found to be lost.
 * Each loss begins a new incarnation (protocol rule *Incarnations*), which becomes durable together with the marks.
 * Damage that is found again before a checkpoint took its place is no new loss.
 *
 * A read error may pass. So an only copy leaves it unrecorded and keeps its files, until somebody accepts the loss.
 */
export class OpeningLoss {
  /** The purge floors that hold after the loss. */
  readonly floors: PurgeFloors;
  readonly #manifest: ManifestFile;
  readonly #found: Replayed;
  readonly #isNewLoss: boolean;
  #isNoted: boolean;
  #awaitedFile: string | undefined;

  constructor({ damage, isOnlyCopy }: ResolvedEngineOptions, manifest: ManifestFile, found: Replayed) {
    const { current } = manifest;
    const suspect = new Set(current.suspect);
    this.floors = floorsAfter(found, current);
    this.#manifest = manifest;
    this.#found = found;
    this.#isNewLoss =
      this.floors.purgedBelow !== current.purgedBelow ||
      [...found.damage.partitions].some((partition) => !suspect.has(partition));
    this.#isNoted = !this.#isNewLoss && found.damagedFiles.size === 0;
    this.#awaitedFile = damage === 'refuse' || isOnlyCopy ? found.unreadableFile : undefined;
  }

  /** Is true while the next opening may still find the records of an unreadable file. */
  get isUndecided(): boolean {
    return this.#awaitedFile !== undefined;
  }

  /** Records the loss unless it is undecided. It does so only once, or it would restore marks that have been cleared since. */
  async note(): Promise<void> {
    if (this.#isNoted || this.isUndecided) return;
    await this.#manifest.update((current) => this.#changeOf(current));
    this.#isNoted = true;
  }

  /** Records the loss, even of a file that might be readable later. */
  accept(): Promise<void> {
    this.#awaitedFile = undefined;
    return this.note();
  }

  /** A checkpoint replaces the damaged files, after which only the manifest knows of the loss. */
  async beforeCheckpoint(): Promise<void> {
    if (this.isUndecided) {
      throw new KvError(
        'corrupt',
        `no snapshot is taken, because it would replace ${this.#awaitedFile}, which the disk cannot read`,
      );
    }
    await this.note();
  }

  /** After a full disk this comes late, and must not undo an incarnation or marks that were stored meanwhile. */
  #changeOf(current: Manifest): Partial<Manifest> {
    const { damage, damagedFiles } = this.#found;
    const incarnation = this.#isNewLoss ? nextIncarnation(current.incarnation) : current.incarnation;
    const isOnlyCrash = damage.inFiles.size === 0;
    return {
      ...marksOf({
        suspect: [...current.suspect, ...damage.partitions],
        damaged: [...damagedIn(current), ...damage.inFiles],
      }),
      incarnation,
      crashes: isOnlyCrash ? { from: syncedSinceIncarnation(current), to: incarnation } : undefined,
      purgedBelow: this.floors.purgedBelow,
      quarantine: [...new Set([...current.quarantine, ...damagedFiles])],
    };
  }
}

/**
 * Resets the floors of damaged partitions, because damage may have destroyed a tombstone and exposed the
 * value before it. When such a partition is rebuilt, replicas that did purge replace its old records
 * (protocol rule *Purge rounds*).
 */
function floorsAfter({ damage }: Replayed, { purgeFloor, purgedBelow }: PurgeFloors): PurgeFloors {
  const left = purgedBelow?.map((below, partition) =>
    damage.inFiles.has(partition) ? zeroTimestamp : below,
  );
  const isSame = left?.every((below, partition) => below === purgedBelow?.[partition]);
  return { purgeFloor, purgedBelow: isSame === false ? left : purgedBelow };
}
