/**
 * Takes in all that one other owner holds of a partition.
 *
 * Where the source has purged further than this copy, what it lacks below its floor was deleted: there its records replace those here.
 * Where it has purged less, its records below this copy's floor are passed over (rule *Purge rounds*).
 */
import { physicalMs, plusMs, type Timestamp } from '@kv/hlc';
import type { HashRange, RecordView } from '@kv/storage';

import { expiryAheadMs } from '../limits.js';
import type { PartitionDigest, ReplyFacts } from '../messages/replies.js';
import { evidenceOf } from '../quorum/evidence.js';
import { incarnationOf } from '../quorum/incarnations.js';
import { type Background, sameWords } from '../repair/background.js';
import { differencesWith, fetchRecords, type Peer } from '../repair/differences.js';
import type { DigestBatcher } from '../repair/digest-batcher.js';
import { bytesIn, fetchPages, missingFrom, type Received, takeIn } from '../repair/pages.js';

export interface Source {
  readonly partition: number;
  readonly member: number;
  /** The source's digest at the beginning of the merge. */
  readonly digest: PartitionDigest & { readonly kind: 'digest' };
  readonly facts: ReplyFacts;
}

export interface MergeOptions {
  readonly digestBatcher: DigestBatcher;
  /** The merge is given up once this returns `false`. */
  readonly isWanted: () => boolean;
  readonly counters: { recordsMerged: number; bytesMerged: number };
}

/** Each step returns `false` if it could not merge everything. */
export class SourceMerge {
  /** Whether the source has purged further, so that its records below its floor replace the local ones. */
  readonly replaces: boolean;
  readonly #source: Source;
  readonly #background: Background;
  readonly #options: MergeOptions;
  readonly #countsFrom: number;

  constructor(source: Source, background: Background, options: MergeOptions) {
    const ownFloor = background.engine.purging.purgedBelow(source.partition);
    this.replaces = source.digest.purgedBelow > ownFloor;
    this.#countsFrom = source.digest.purgedBelow < ownFloor ? ownFloor : 0;
    this.#source = source;
    this.#background = background;
    this.#options = options;
  }

  async run(): Promise<boolean> {
    const { engine, isStandby } = this.#background;
    const { partition, member, digest, facts } = this.#source;
    const replica = this.#background.replica(member);
    if (replica === undefined) return false;
    this.#adoptTime(facts.hlcTime);
    const areDigestsEqual = sameWords(digest.words, engine.digest(partition));
    // Nobody counts on a standby's copy, and its transfer will merge again.
    const takesPromises = digest.hasPromises === true && !isStandby;
    // A suspect source answers no reads of single keys, so it is read by pages.
    if (!areDigestsEqual && !(await (digest.suspect ? this.#byPages() : this.#byLeaves({ member, replica }))))
      return false;
    if (takesPromises && !(await this.#takePromises())) return false;
    if ((!areDigestsEqual || takesPromises) && !(await this.#isAsItBegan())) return false;
    engine.purging.purge(partition, digest.purgedBelow);
    await this.#keepTime(facts.hlcTime);
    return true;
  }

  async #byLeaves(peer: Peer): Promise<boolean> {
    for await (const difference of differencesWith(this.#background, peer, this.#source.partition)) {
      if (difference === undefined) return this.#byPages();
      if (!this.#counts(difference.reply)) return false;
      // The source may have an older record of a key that is discarded.
      const keys = [...difference.fetch, ...this.#discard(difference.send).map((key) => ({ key }))];
      for await (const fetched of fetchRecords(this.#background, peer, keys)) {
        if (fetched === undefined || !this.#takeIn(fetched, fetched.reply)) return false;
      }
    }
    return true;
  }

  async #byPages(): Promise<boolean> {
    const { partition, member, digest } = this.#source;
    const source = { partition, member, rebuild: true };
    for await (const fetched of fetchPages(this.#background, source, this.#options.isWanted)) {
      if (fetched === undefined) return false;
      const { page, hashes, own } = fetched;
      if (!this.#counts(page) || (page.suspect === true && !digest.suspect)) return false;
      const old = this.replaces ? own().filter(({ stamp }) => stamp.timestamp < digest.purgedBelow) : [];
      this.#discard(missingFrom(page, old));
      if (!this.#takeIn(page, page, hashes)) return false;
    }
    return true;
  }

  /** Rule *Promise retention*: otherwise this copy could accept a ballot that the old quorum had promised to refuse. */
  async #takePromises(): Promise<boolean> {
    const { engine } = this.#background;
    const { partition, member } = this.#source;
    const source = { partition, member, rebuild: true, ofPromises: true };
    for await (const fetched of fetchPages(this.#background, source, this.#options.isWanted)) {
      if (fetched === undefined || !this.#counts(fetched.page)) return false;
      for (const { key, stamp, keyHash } of fetched.page.records)
        if (engine.promises.keep(key, stamp, keyHash) !== undefined) return false;
    }
    return true;
  }

  /**
   * Returns whether the source has neither purged nor lost records during the merge. If it has, what it showed is no longer a complete
   * copy.
   */
  async #isAsItBegan(): Promise<boolean> {
    const { partition, member, digest: before } = this.#source;
    const answer = await this.#options.digestBatcher.digest(member, partition);
    if (answer?.digest.kind !== 'digest' || !this.#counts(answer.facts)) return false;
    return answer.digest.purgedBelow === before.purgedBelow && (before.suspect || !answer.digest.suspect);
  }

  #counts(reply: ReplyFacts): boolean {
    const { member, facts } = this.#source;
    return this.#options.isWanted() && incarnationOf(member, reply) === incarnationOf(member, facts);
  }

  /**
   * Discards the records that the source lacks and that lie below its floor, unless they were overwritten since. Returns their keys.
   */
  #discard(missing: readonly RecordView[]): Uint8Array[] {
    if (!this.replaces) return [];
    const { engine } = this.#background;
    const { purgedBelow } = this.#source.digest;
    const keys = missing
      .map(({ key }) => key)
      .filter((key) => (engine.peek(key)?.stamp.timestamp ?? Infinity) < purgedBelow);
    for (const key of keys) engine.purging.discard(key);
    return keys;
  }

  #takeIn(received: Received, reply: ReplyFacts, hashes?: HashRange): boolean {
    if (!this.#counts(reply)) return false;
    const counting =
      this.#countsFrom === 0
        ? received
        : { records: received.records.filter(({ stamp }) => stamp.timestamp >= this.#countsFrom) };
    const taken = takeIn(this.#background, counting, evidenceOf(this.#source.member, reply), hashes);
    if (taken === undefined) return false;
    this.#adoptTime(reply.hlcTime);
    this.#options.counters.recordsMerged += taken.offered;
    this.#options.counters.bytesMerged += bytesIn(received);
    return true;
  }

  /**
   * Rule *Expiry*: a record that a reader called expired stays expired, because a quorum merged the reader's time. This replica may have
   * lost that time with its records, but the sources know it. A time beyond the drift bound is ignored, since no reader could have
   * used it either.
   */
  #adoptTime(time: Timestamp): void {
    const { hlc } = this.#background;
    if (hlc.admits(time)) hlc.receive(time);
  }

  /** A crash must not take the adopted time away again while a record that has expired by it still has its value here. */
  async #keepTime(time: Timestamp): Promise<void> {
    const { engine, hlc } = this.#background;
    if (time <= hlc.ceiling() || !hlc.admits(time) || engine.nextExpiryMs > physicalMs(time)) return;
    const ceiling = plusMs(time, expiryAheadMs);
    await engine.persistCeiling(hlc.ceilingFor(ceiling));
    hlc.ceilingPersisted(ceiling);
  }
}
