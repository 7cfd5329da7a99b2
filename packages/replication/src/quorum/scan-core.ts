/**
 * The pure core that merges one page from a read quorum of owners (rules *Evidence* and *Expiry*).
 * The page is of one partition, or of all in key order.
 *
 * Each owner shows its records in key order up to a last key. Up to the first of these last keys, the horizon, every
 * owner asked has told what it holds, so per key the newest version decides as in a read. Behind the horizon one owner is
 * silent: that is the next page, which begins behind the horizon, so a key present throughout comes once.
 *
 * A page waits for no write-back: each entry is as new as every write acknowledged before the page, but one on which the owners
 * differ, that lies below a promise or that has an intent may never take effect. These keys are reported as doubtful, to be
 * read one by one (rules *Strong reads* and *Intent visibility*).
 */
import { physicalMs, type Timestamp } from '@kv/hlc';
import { isExpired, type RecordView } from '@kv/storage';

import { readRoundsMax } from '../limits.js';
import type { ScanReply } from '../messages/replies.js';
import type { JointOwners } from '../ports.js';
import type { Repair } from './evidence.js';
import { countOwners } from './consistency-level.js';
import type { Core, OperationEvent } from './core.js';
import { type Decisions, soundDecisions } from './decisions.js';
import { Incarnations } from './incarnations.js';
import { inOrder, type MergedPages, mergePages, type PageReply } from './merge-pages.js';
import type { Ownership, Suspects } from './ownership.js';
import { type Failure, judgeFailure } from './failure.js';

export type ScanAnswer = ScanReply | { readonly kind: 'unreachable' };

export interface ScanCoreOptions {
  /** The members in the order in which they are asked. The first R are asked at once, and one more for each that fails. */
  readonly owners: readonly number[];
  /** The old and new owners, while the owners change. */
  readonly joint?: JointOwners | undefined;
  /** The number of replies that the level needs, called R in the protocol. */
  readonly required: number;
  /**
   * Says who owns what, for a page that spans all partitions. Without it the page is of one partition, which all `owners` own.
   */
  readonly ownership?: Ownership | undefined;
  /** Whether the keys are in descending order. Default false. */
  readonly isReverse?: boolean | undefined;
  /** The coordinator's time (rule *Expiry*). */
  readonly at: Timestamp;
  /** The default is `soundDecisions`. */
  readonly decisions?: Decisions | undefined;
}

export type ScanInput =
  | { readonly kind: 'start' }
  | { readonly kind: 'answer'; readonly from: number; readonly round: number; readonly answer: ScanAnswer }
  /** The member is silent or sick, so others are asked in its place. Its page still counts if it arrives. */
  | { readonly kind: 'sick'; readonly member: number }
  | OperationEvent;

export type ScanEffect =
  | {
      readonly kind: 'fetch';
      readonly round: number;
      readonly at: Timestamp;
      readonly to: readonly number[];
    }
  | {
      readonly kind: 'page';
      /** The live records in order, without tombstones and expired ones. The list may be empty although more pages follow. */
      readonly records: readonly RecordView[];
      /** The next page begins after this key. It is undefined on the last page. */
      readonly next: Uint8Array | undefined;
      /** The keys up to `next` that a strong read has to confirm, in order. They need not be among the records. */
      readonly doubtful: readonly Uint8Array[];
    }
  /** Repair these replicas in the background, if there is room. */
  | ({ readonly kind: 'repair' } & Repair)
  | { readonly kind: 'failed'; readonly failure: Failure };

export function createScanCore(options: ScanCoreOptions): Core<ScanInput, ScanEffect> {
  return new PageScan(options);
}

const nothing: readonly ScanEffect[] = [];

const none: Suspects = [];

/** Replaces a damaged page, or one from an outdated incarnation (rule *Incarnations*). */
const unusable: ScanAnswer = { kind: 'unreachable' };

class PageScan implements Core<ScanInput, ScanEffect> {
  readonly #options: ScanCoreOptions;
  readonly #decisions: Decisions;
  readonly #incarnations: Incarnations;
  readonly #answers = new Map<number, ScanAnswer>();
  readonly #sick = new Set<number>();
  /** The members in the order of asking. The first `#asked` of them have been asked in this round. */
  #order: readonly number[];
  #asked = 0;
  #round = 0;
  #at: Timestamp;
  #concluded = false;

  constructor(options: ScanCoreOptions) {
    this.#options = options;
    this.#order = options.owners;
    this.#decisions = options.decisions ?? soundDecisions;
    this.#incarnations = new Incarnations(this.#decisions);
    this.#at = options.at;
  }

  step(input: ScanInput): readonly ScanEffect[] {
    if (this.#concluded) return nothing;
    switch (input.kind) {
      case 'start':
        return this.#isQuorum(new Map(this.#options.owners.map((owner) => [owner, none])))
          ? this.#begin()
          : this.#fail('no-quorum');
      case 'answer':
        return this.#onAnswer(input.from, input.round, input.answer);
      case 'soft-timeout':
        return this.#hedge();
      case 'sick':
        this.#sick.add(input.member);
        return this.#askQuorum();
      case 'deadline':
      case 'client-gone':
        return this.#fail(input.kind);
    }
  }

  #begin(): readonly ScanEffect[] {
    if (this.#round === readRoundsMax) return this.#fail('rounds');
    this.#round += 1;
    this.#asked = 0;
    // The soft timeout comes only once, so a later round asks those first that have just sent a page.
    const pages = this.#pages();
    this.#order = this.#order.toSorted((a, b) => Number(pages.has(b)) - Number(pages.has(a)));
    this.#answers.clear();
    return this.#askQuorum();
  }

  /** Asks just enough further owners to make a quorum with those that have answered or still may. */
  #askQuorum(): readonly ScanEffect[] {
    const hopeful = this.#replied();
    for (const member of this.#order.slice(0, this.#asked)) {
      if (!this.#answers.has(member) && !this.#sick.has(member)) hopeful.set(member, none);
    }
    let count = 0;
    for (const member of this.#order.slice(this.#asked)) {
      if (this.#isQuorum(hopeful)) break;
      hopeful.set(member, none);
      count += 1;
    }
    return this.#ask(count);
  }

  /**
   * Asks one more member, if possible one that makes a quorum with those that have replied. Late members may
   * only be overloaded, and asking several in their place would add to the load.
   */
  #hedge(): readonly ScanEffect[] {
    const replied = this.#replied();
    const index = this.#order.findIndex(
      (member, place) => place >= this.#asked && this.#isQuorum(new Map(replied).set(member, none)),
    );
    if (index >= 0)
      this.#order = this.#order.toSpliced(index, 1).toSpliced(this.#asked, 0, this.#order[index]!);
    return this.#ask(1);
  }

  #ask(count: number): readonly ScanEffect[] {
    const to = this.#order.slice(this.#asked, this.#asked + count);
    this.#asked += to.length;
    return to.length === 0 ? nothing : [{ kind: 'fetch', round: this.#round, at: this.#at, to }];
  }

  #isQuorum(members: ReadonlyMap<number, Suspects>): boolean {
    const { ownership, joint, required } = this.#options;
    return ownership === undefined
      ? countOwners([...members.keys()], joint) >= required
      : ownership.isCoveredBy(members, required);
  }

  #onAnswer(from: number, round: number, answer: ScanAnswer): readonly ScanEffect[] {
    if (round !== this.#round || this.#answers.has(from)) return nothing;
    this.#answers.set(from, answer);
    if (this.#incarnations.hear(answer)) this.#incarnations.sift(this.#answers, unusable);
    return this.#proceed();
  }

  #proceed(): readonly ScanEffect[] {
    if (this.#isQuorum(this.#replied())) return this.#conclude(this.#pages());
    const more = this.#askQuorum();
    // One more is asked for each that fails, so if all have answered now, there is nobody left to ask.
    return this.#answers.size === this.#asked ? this.#fail('no-quorum') : more;
  }

  #conclude(pages: ReadonlyMap<number, PageReply>): readonly ScanEffect[] {
    const { required, ownership, isReverse = false } = this.#options;
    this.#decisions.assert(pages.size >= required, 'a page is merged from a read quorum');
    let merged: MergedPages;
    try {
      merged = mergePages(pages, { ownership, isReverse });
    } catch (error) {
      const damaged = [...pages].filter(([, page]) => !isIntact(page));
      if (damaged.length === 0) throw error;
      for (const [member] of damaged) this.#answers.set(member, unusable);
      return this.#proceed();
    }
    const { records, repairs, next } = merged;
    if (this.#isTorn(pages, records) || repairs.some((repair) => mayBePurged(repair, pages)))
      return this.#begin();
    this.#concluded = true;
    const atMs = physicalMs(this.#at);
    const live = records.filter((record) => !record.tombstone && !isExpired(record, atMs));
    const differing = repairs.map(({ record }) => record.key);
    const promised = [...pages.values()].flatMap(({ openPromises }) => openPromises?.keys ?? []);
    const prepared = live.filter(({ hasIntent }) => hasIntent).map(({ key }) => key);
    const doubtful = inOrder([...differing, ...promised, ...prepared], { through: next, isReverse });
    return [
      { kind: 'page', records: live, next, doubtful },
      ...repairs.map((repair) => ({ kind: 'repair', ...repair }) as const),
    ];
  }

  /** Rule *Expiry*, as in a read: expired by a replica's clock but not by ours is asked again, at that clock's time. */
  #isTorn(pages: ReadonlyMap<number, PageReply>, records: readonly RecordView[]): boolean {
    let latest = this.#at;
    for (const page of pages.values()) if (page.hlcTime > latest) latest = page.hlcTime;
    const atMs = physicalMs(this.#at);
    const latestMs = physicalMs(latest);
    if (latestMs === atMs) return false;
    if (!records.some((record) => isExpired(record, latestMs) && !isExpired(record, atMs))) return false;
    this.#at = latest;
    return true;
  }

  #pages(): Map<number, PageReply> {
    const pages = new Map<number, PageReply>();
    for (const [member, answer] of this.#answers) if (isPage(answer)) pages.set(member, answer);
    return pages;
  }

  /** Returns the members that have sent a page, each with its suspect partitions. */
  #replied(): Map<number, Suspects> {
    return new Map([...this.#pages()].map(([member, page]) => [member, page.suspects ?? none]));
  }

  #fail(why: Failure['why']): readonly ScanEffect[] {
    this.#concluded = true;
    const answers = [...this.#answers.values()];
    const { owners, required } = this.#options;
    // For a range, many members may have answered, and yet too few owners of some partition.
    const received = Math.min(this.#pages().size, required - 1);
    const failure = judgeFailure({ why, owners: owners.length, required, received, answers });
    return [{ kind: 'failed', failure }];
  }
}

/**
 * Returns whether an owner that lacks the record has entered a later purge round than the one that showed it. The key's
 * tombstone may have been purged in that round (rule *Evidence*).
 */
function mayBePurged({ record, evidence, to }: Repair, pages: ReadonlyMap<number, PageReply>): boolean {
  const seenAt = Math.max(evidence.purgeFloor, record.stamp.timestamp);
  return to.some((member) => pages.get(member)!.purgeFloor > seenAt);
}

/** An empty page that claims to have more counts as no reply, because the scan would ask for it for ever. */
function isPage(answer: ScanAnswer): answer is PageReply {
  return answer.kind === 'page' && !(answer.more && (answer.bytes ?? answer.records).length === 0);
}

/** A page that arrived as bytes is verified only when its records are decoded. */
function isIntact(page: PageReply): boolean {
  try {
    return page.records.length >= 0;
  } catch {
    return false;
  }
}
