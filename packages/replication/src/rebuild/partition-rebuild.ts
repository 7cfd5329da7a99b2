/**
 * How a copy of a partition that may have lost records comes to count again (rules 14, 15).
 *
 * The promise: once it is done, the copy holds every record that any quorum acknowledged, or a newer one of its key, as if it had
 * lost nothing.
 *
 * The simple version copies the partition from one other owner. It breaks because an acknowledged write is on W owners of N, of which
 * this one may have been one, and the source none. N - W + 1 _other_ owners that lost nothing themselves include one that holds it.
 * Two owners that both lost something would wait for each other for ever; all the other N - 1, in whatever state, hold all there is
 * left.
 *
 * Before a source shows anything it notes durably that this member began a new incarnation, and names it in every reply from then on:
 * so a write that a source takes in behind our back cannot be completed by an acknowledgement that this copy gave before its loss.
 *
 * Where a source has purged further than this copy, what it lacks below its floor was deleted: there its records replace those here.
 * Where it has purged less, its records below this copy's floor are passed over (rule 18). So sources are read one after the other.
 */
import type { Timestamp } from '@kv/hlc';

import type { PartitionDigest, ReplyFacts } from '../messages/replies.js';
import { evidenceOf } from '../purge/evidence.js';
import { quorumOf } from '../quorum/consistency-level.js';
import { incarnationOf } from '../quorum/incarnations.js';
import { type Background, otherOwners, sameWords } from '../repair/background.js';
import { comparePages } from '../repair/compare-pages.js';
import type { DigestGatherer } from '../repair/digest-gatherer.js';
import { bytesOf, fetchPage, nextAfter, type Page, takeIn } from '../repair/pages.js';

export interface RebuildOptions {
  readonly gatherer: DigestGatherer;
  /** False: it is given up. */
  isWanted(): boolean;
  readonly counters: { recordsMerged: number; bytesMerged: number };
}

interface Source {
  readonly member: number;
  readonly digest: PartitionDigest & { readonly kind: 'digest' };
  readonly facts: ReplyFacts;
}

export class PartitionRebuild {
  readonly #partition: number;
  readonly #background: Background;
  readonly #options: RebuildOptions;
  /** Owners that gave all they hold, and whether they may have lost records themselves. */
  readonly #merged = new Map<number, { readonly isSuspect: boolean }>();
  #isWhole = false;
  /** The merge of the last source that answered. */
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
    const { placement } = this.#background;
    // A loss marks all partitions. A copy of another's would never be written to, nor purged.
    if (!placement.owners(this.#partition).includes(placement.self)) return Promise.resolve(true);
    const others = otherOwners(this.#background, this.#partition);
    // One that was suspect may have been rebuilt meanwhile.
    const asked = others.filter((member) => this.#merged.get(member)?.isSuspect !== false);
    for (const member of asked) this.#merged.delete(member);
    let awaited = asked.length;
    return new Promise((resolve) => {
      const conclude = (): void => {
        this.#isWhole ||= this.#isEnough(others.length);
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

  #isEnough(others: number): boolean {
    const { decisions, replicationFactor } = this.#background;
    const sources = [...this.#merged.values()];
    return decisions.isRebuilt({
      ...{ replicationFactor, others, writeQuorum: quorumOf(replicationFactor) },
      merged: sources.length,
      mergedUnsuspected: sources.filter(({ isSuspect }) => !isSuspect).length,
    });
  }

  async #mergeFrom(member: number): Promise<void> {
    const answer = await this.#options.gatherer.digest(member, this.#partition);
    if (answer?.digest.kind !== 'digest') return;
    const source = { member, digest: answer.digest, facts: answer.facts };
    this.#merging = this.#merging.then(() => this.#merge(source)).catch(() => undefined);
    await this.#merging;
  }

  async #merge(source: Source): Promise<void> {
    const { engine } = this.#background;
    const { member, digest, facts } = source;
    const partition = this.#partition;
    // A promise that was lost with the disk is given again first: the next probe tells it.
    if (!this.#isWanted() || facts.purgeFloor > engine.purging.durableFloor) return;
    this.#adoptTime(facts.hlcTime);
    const before = [...this.#merged];
    // A replacement that breaks off has taken away some of what the others gave.
    if (digest.purgedBelow > engine.purging.purgedBelow(partition)) this.#merged.clear();
    const isSame = sameWords(digest.words, engine.digest(partition));
    const merged = isSame ? { isSuspect: digest.suspect } : await this.#readAll(source);
    if (merged === undefined) return;
    engine.purging.purge(partition, digest.purgedBelow);
    for (const [other, state] of before) this.#merged.set(other, state);
    this.#merged.set(member, merged);
  }

  /** @returns undefined if not everything came */
  async #readAll({ member, digest, facts }: Source): Promise<{ readonly isSuspect: boolean } | undefined> {
    const partition = this.#partition;
    const ownFloor = this.#background.engine.purging.purgedBelow(partition);
    const countsFrom = digest.purgedBelow < ownFloor ? ownFloor : 0;
    let isSuspect = digest.suspect;
    let after: Uint8Array | undefined;
    do {
      const page = await fetchPage(this.#background, { partition, member, after, rebuild: true }, () =>
        this.#isWanted(),
      );
      // It purged, or lost its records, between two pages: what it has shown before says nothing of it any more.
      if (page?.purgedBelow !== digest.purgedBelow) return undefined;
      if (incarnationOf(member, page) !== incarnationOf(member, facts)) return undefined;
      if (digest.purgedBelow > ownFloor) this.#discardMissing(page, after, digest.purgedBelow);
      const records = page.records.filter(({ version }) => version.timestamp >= countsFrom);
      if (!takeIn(this.#background, records, evidenceOf(member, page))) return undefined;
      this.#adoptTime(page.hlcTime);
      this.#options.counters.recordsMerged += page.records.length;
      this.#options.counters.bytesMerged += bytesOf(page.records);
      isSuspect ||= page.suspect === true;
      after = nextAfter(page);
    } while (after !== undefined);
    return { isSuspect };
  }

  /** Discards the records below the floor that the page speaks for, and does not have. */
  #discardMissing(page: Page, after: Uint8Array | undefined, floor: Timestamp): void {
    const { engine } = this.#background;
    const own = engine.scanPartition(this.#partition, { after, through: nextAfter(page) });
    const { send: missing } = comparePages(page, {
      records: Array.from(own, ({ record }) => record),
      more: false,
    });
    for (const { key, version } of missing) if (version.timestamp < floor) engine.purging.discard(key);
  }

  #isWanted(): boolean {
    return !this.#isWhole && this.#options.isWanted();
  }

  /**
   * Rule 16: what a reader called expired stays so, because a quorum merged its time. This copy may have lost that time with
   * its records, and the sources know it. What the drift bound refuses no reader could have named either.
   */
  #adoptTime(time: Timestamp): void {
    const { hlc } = this.#background;
    if (hlc.admits(time)) hlc.receive(time);
  }
}
