/**
 * Rebuilds a copy of a partition that may have lost records, so that it counts again (rules *Suspects* and *Incarnations*).
 *
 * The promise: once it is done, the copy holds every record that any quorum acknowledged, or a newer one of its key, as if it had
 * lost nothing.
 *
 * The simple version copies the partition from one other owner. It breaks because an acknowledged write is on W owners of N, of which
 * this one may have been one, and the source none. N - W + 1 _other_ owners that lost nothing themselves include one that holds it.
 * Two owners that both lost something would wait for each other for ever; all the other N - 1, in whatever state, hold all there is
 * left. That may be too little, if a write quorum has lost its disks or runs on old copies of them, or if every copy is damaged or lost.
 * The partition is then _in doubt_, and the rebuild does not end before the operator has accepted the loss (rule *Lost copies*).
 *
 * A source cannot know that it runs on an old copy before a peer has told it. So this member judges each source's directory itself,
 * when it concludes, by what its witnesses and its sources remember. It copies records without waiting for these memories, because
 * until then they may lie on a single disk.
 *
 * Before a source shows anything it notes durably that this member began a new incarnation, and names it in every reply from then on:
 * so a write that a source stores after the merge has passed its key cannot be completed by an acknowledgement that this copy gave
 * before its loss.
 *
 * An owner that only missed a transfer still holds everything that it acknowledged. It lacks what the old owners gave to the new ones,
 * and each owner that counts has all of that. So one such source is enough.
 *
 * A new owner gets a partition in the same way, from the old ones; if it is one of them,
 * the local replica is a source too (rule *Transfer*).
 */
import type { Directory } from '../admission/directory.js';
import { quorumOf } from '../quorum/consistency-level.js';
import type { CopyLoss } from '../quorum/decisions.js';
import { incarnationOf } from '../quorum/incarnations.js';
import { type Background, holdersOf, isOutdated, knowledgeOf, otherHolders } from '../repair/background.js';
import { type MergeOptions, type Source, SourceMerge } from './source-merge.js';

export interface RebuildOptions extends MergeOptions {
  /** Returns whether this replica has lost nothing, and only missed a transfer. Default false. */
  readonly isIntact?: () => boolean;
  /** Returns whether this member has lost a disk with which it had served. Default false. */
  readonly hasLostDisk?: () => boolean;
  /** Returns whether this member was started on an old copy of its disk. Default false. */
  readonly isOldCopy?: () => boolean;
}

interface MergedSource extends CopyLoss {
  /** Whether the source may have lost records itself. */
  readonly isSuspect: boolean;
  readonly directory: Directory | undefined;
}

export class PartitionRebuild {
  readonly #partition: number;
  readonly #background: Background;
  readonly #options: RebuildOptions;
  /** The owners that gave all they hold. */
  readonly #merged = new Map<number, MergedSource>();
  #isWhole = false;
  /** Sources are merged one after the other, because one may replace what another gave, and the second has little left to give. */
  #merging: Promise<void> = Promise.resolve();

  constructor(partition: number, background: Background, options: RebuildOptions) {
    this.#partition = partition;
    this.#background = background;
    this.#options = options;
  }

  /**
   * Asks all other owners but those that gave everything before. Never rejects.
   *
   * @returns whether the copy is whole: as soon as enough of them gave what they hold, or when nobody is left to wait for
   */
  run(): Promise<boolean> {
    const others = otherHolders(this.#background, this.#partition);
    // An owner that was suspect is asked again, because it may have been rebuilt meanwhile.
    const asked = others.filter((member) => this.#merged.get(member)?.isSuspect !== false);
    for (const member of asked) this.#merged.delete(member);
    let awaited = asked.length;
    return new Promise((resolve) => {
      const conclude = (): void => {
        this.#forgetOutdated();
        this.#isWhole ||= this.#isEnough(others.length) && (!this.isInDoubt || this.#isLossAccepted());
        if (this.#isWhole || awaited === 0) resolve(this.#isWhole);
      };
      conclude();
      for (const member of asked) {
        void this.#mergeFrom(member)
          .catch(() => undefined)
          .then(() => {
            awaited -= 1;
            conclude();
          });
      }
    });
  }

  /** Whether all other copies are merged, and the result may still lack an acknowledged write. */
  get isInDoubt(): boolean {
    const { decisions, replicationFactor, placement } = this.#background;
    const holders = holdersOf(this.#background, this.#partition);
    const copies = holders.flatMap((member) =>
      member === placement.self ? this.#ownLoss() : (this.#counted(member) ?? []),
    );
    return copies.length === holders.length && decisions.isInDoubt(copies, quorumOf(replicationFactor));
  }

  /** Such a source is asked again, and then tells whether it has lost its disk (rule *Lost copies*). */
  #forgetOutdated(): void {
    const { membership } = this.#background;
    for (const [member, { directory }] of this.#merged) {
      // What a source showed before a restart always looks outdated, although the source has lost nothing.
      const latest = directory && (membership.afterRestart?.(directory) ?? directory);
      if (isOutdated(this.#background, latest)) this.#merged.delete(member);
    }
  }

  /** Returns a merged source, unless this member still lacks memories that could expose an old copy (rule *Lost copies*). */
  #counted(member: number): MergedSource | undefined {
    const { membership } = this.#background;
    return membership.hasMemoriesOf?.(member) === false ? undefined : this.#merged.get(member);
  }

  #ownLoss(): CopyLoss {
    return {
      isDamaged: this.#background.engine.damagedPartitions.has(this.#partition),
      hasLostDisk: this.#options.hasLostDisk?.() === true || this.#options.isOldCopy?.() === true,
    };
  }

  #isLossAccepted(): boolean {
    const { acceptDataLoss = false, isRecovery = false, placement } = this.#background;
    const isOnlyHolder = holdersOf(this.#background, this.#partition).join() === String(placement.self);
    // A recovery never names an empty disk as the only holder. So that disk was lost later, and nobody has agreed to it.
    const isLostSince = isOnlyHolder && this.#options.hasLostDisk?.() === true;
    return acceptDataLoss || (isRecovery && !isLostSince);
  }

  #isEnough(others: number): boolean {
    const { decisions, replicationFactor, engine, placement } = this.#background;
    const partition = this.#partition;
    const isSourceItself =
      holdersOf(this.#background, partition).includes(placement.self) &&
      !engine.suspectPartitions.has(partition);
    const sources = [...this.#merged.keys()].flatMap((member) => this.#counted(member) ?? []);
    return decisions.isRebuilt({
      replicationFactor,
      others,
      writeQuorum: quorumOf(replicationFactor),
      isIntact: this.#options.isIntact?.() === true,
      merged: sources.length,
      mergedUnsuspected: sources.filter(({ isSuspect }) => !isSuspect).length + (isSourceItself ? 1 : 0),
    });
  }

  async #mergeFrom(member: number): Promise<void> {
    const answer = await this.#options.digestBatcher.digest(member, this.#partition);
    if (answer?.digest.kind !== 'digest') return;
    const source = { partition: this.#partition, member, digest: answer.digest, facts: answer.facts };
    this.#merging = this.#merging.then(() => this.#merge(source, answer.directory)).catch(() => undefined);
    await this.#merging;
  }

  async #merge(source: Source, directory: Directory | undefined): Promise<void> {
    const isWanted = (): boolean => !this.#isWhole && this.#options.isWanted();
    if (!isWanted() || !this.#knowsAsMuchAs(source)) return;
    const merge = new SourceMerge(source, this.#background, { ...this.#options, isWanted });
    const before = [...this.#merged];
    // A replacement that breaks off has taken away some of what the others gave.
    if (merge.replaces) this.#merged.clear();
    if (!(await merge.run())) return;
    for (const [other, state] of before) this.#merged.set(other, state);
    const { suspect: isSuspect, isDamaged = false, hasLostDisk = false } = source.digest;
    this.#merged.set(source.member, { isSuspect, isDamaged, hasLostDisk, directory });
  }

  /**
   * A merge waits until both sides agree on the purge floor and on their incarnations. The next probe tells the one that is behind of
   * a floor that it lost with its disk, or that it was left out (rule *Absent owners*).
   */
  #knowsAsMuchAs({ member, facts }: Source): boolean {
    const { engine, placement } = this.#background;
    return (
      facts.purgeFloor <= engine.purging.durableFloor &&
      incarnationOf(placement.self, facts) <= engine.incarnation &&
      incarnationOf(member, facts) >= incarnationOf(member, knowledgeOf(this.#background))
    );
  }
}
