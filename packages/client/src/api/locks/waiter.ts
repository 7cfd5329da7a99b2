/**
 * One call's wait in the queue of a lock (rule *Locks*).
 * This file decides only when to try. The conditional put of `Claim` decides who holds.
 *
 * The first few waiters, the _front_, watch the permits. Each of the others watches one place further ahead, and joins the front when
 * that has gone. So a turn wakes only a few waiters, however long the queue is.
 *
 * The whole front may be dead, so the others also check that the queue moves. While turns are short they poll one permit. While turns
 * are long they watch the permits too, which then costs less.
 */
import type { WaitBounds, Waits } from '@kv/arguments';

import {
  lateTellShare,
  lockQueueFrontSize,
  lockQueueGraceMs,
  lockQueuePollMsPerPlace,
  lockQueueReadMax,
  lockQueueStartMarginMs,
  lockQueueStepMs,
  lockPollMsMax,
  lockWatchedPollMs,
  placeRenewalMs,
} from '../../limits.js';
import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import { jitteredBackoffMs } from '../../operations/lifecycle/backoff.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import type { StoredEntry } from '../updates/stored-entries.js';
import type { ResumingWatches } from '../watches/resuming-watches.js';
import { type Claim, type Holder, isTransient, type Refusal } from './claim.js';
import { EntryWatch } from './entry-watch.js';
import { type KnownPermit, KnownPermits } from './known-permits.js';
import { LockQueue, type LockQueuePorts, type Place } from './lock-queue.js';
import type { LockKeys } from './lock-keys.js';
import { idOf, isFromQueue, isVacancy } from './lock-value.js';

export interface WaiterPorts extends LockQueuePorts {
  readonly waits: Waits;
  readonly watches: Pick<ResumingWatches, 'follow'>;
}

export interface WaiterTerms {
  readonly keys: LockKeys;
  /** A claim for each permit. All have the same value. */
  readonly claims: readonly Claim[];
  readonly bounds: WaitBounds;
  readonly ask: (claim: Claim) => Promise<Holder>;
  /** Returns the bounds of a request that the call can do without. */
  readonly briefBounds: () => Bounds;
}

/** Something that a waiter does from the time `atMs` on. It returns a claim if that has won a permit. */
interface Step {
  readonly atMs: number;
  readonly act: () => Promise<Claim | undefined>;
}

export class Waiter {
  place: Claim;
  /** Ends the current pause. */
  wake: (() => void) | undefined;
  readonly #terms: WaiterTerms;
  readonly #ports: WaiterPorts;
  readonly #queue: LockQueue;
  readonly #permits: KnownPermits;
  /** The ids of the holders that this waiter has told of the queue, or that it expects those ahead to have told. */
  readonly #told = new Set<string>();
  #hasMissedHolder = false;
  /** When somebody from behind was first served although this waiter stood at the head. */
  #overlookedAtMs = Infinity;
  #ahead: Place[] = [];
  #permitWatch: EntryWatch | undefined;
  /** The watch of a place ahead. A waiter at the front has none. */
  #placeWatch: EntryWatch | undefined;
  /** The latest change of a holder that this waiter has seen. A waiter behind the front polls this permit. */
  #turn: { readonly permit: number; readonly atMs: number };
  #areTurnsLong = false;
  #readQueueAtMs = -Infinity;
  #queueReadAtMs = -Infinity;
  #placeKeptAtMs = -Infinity;
  #askedAtMs: number;
  /** The requests since the last news. The pause between polls grows with them. */
  #polls = 0;
  /** The shortest time that a read of the queue has taken. Pauses grow with it, for the sake of far waiters. */
  #tripMs = lockQueueGraceMs / 2;

  constructor(terms: WaiterTerms, first: Refusal & { readonly permit: number }, ports: WaiterPorts) {
    const { value } = terms.claims[0]!;
    this.#terms = terms;
    this.#ports = ports;
    this.#queue = new LockQueue(terms.keys, terms.briefBounds, ports);
    this.place = this.#queue.newPlace(first.serverTime, value);
    this.#permits = new KnownPermits(value, ports.clock);
    this.#askedAtMs = this.#nowMs;
    this.#turn = { permit: first.permit, atMs: this.#nowMs };
    this.#noteRefusal(first.permit, first);
  }

  /** Returns the claim that has won. The caller has to remove `place`, however this ends. */
  async wait(): Promise<Claim> {
    const { waits } = this.#ports;
    const { bounds } = this.#terms;
    try {
      for (;;) {
        const claim = await this.#next().catch(async (error: unknown) => {
          if (!isTransient(error)) throw error;
          this.#polls += 1;
          await waits.pause(this.#backoffMs(), bounds);
          return undefined;
        });
        if (claim !== undefined) return claim;
        // Even a pause of 0 ms would slow the hand-over, so one is made only to let it reject.
        if (waits.isClosed || bounds.signal?.aborted === true || bounds.endsAtMs() <= this.#nowMs)
          await waits.pause(0, bounds);
      }
    } finally {
      this.#permitWatch?.close();
      this.#placeWatch?.close();
    }
  }

  /** Takes the most urgent step that is due, or pauses until one may be. */
  async #next(): Promise<Claim | undefined> {
    const nowMs = this.#nowMs;
    const steps = this.#steps();
    const due = steps.find(({ atMs }) => atMs <= nowMs);
    if (due !== undefined) return due.act();
    // The watch reports an expiry late, so the waiter sets its own timer.
    const expiries = this.#permits.all.map(({ freeAtMs }) => freeAtMs).filter((atMs) => atMs > nowMs);
    const wakeAtMs = Math.min(...steps.map(({ atMs }) => atMs), ...expiries);
    await this.#ports.waits.pause(wakeAtMs - nowMs, this.#terms.bounds, this);
    return undefined;
  }

  /** Returns the possible steps, the most urgent first. */
  #steps(): Step[] {
    const steps: Step[] = [{ atMs: this.#readQueueAtMs, act: () => this.#readQueue() }];
    if (this.#readQueueAtMs === -Infinity) return steps;
    this.#watchPermitsIfNeeded();
    steps.push(...this.#stepsForFreePermits());
    const unaware = this.#isAtFront
      ? this.#permits.all.find(({ entry }) => this.#isUnaware(entry))
      : undefined;
    if (unaware !== undefined) steps.push({ atMs: -Infinity, act: () => this.#tell(unaware) });
    steps.push(
      { atMs: this.#placeKeptAtMs + placeRenewalMs, act: () => this.#keepPlace() },
      this.#pollStep(),
    );
    if (this.#placeWatch?.isCurrent === false)
      steps.push({ atMs: this.#queueReadAtMs + lockPollMsMax, act: () => this.#readQueue() });
    return steps;
  }

  #stepsForFreePermits(): Step[] {
    const { free } = this.#permits;
    const [oldest] = free;
    const rank = this.#ahead.length;
    if (oldest === undefined) return [];
    if (rank < free.length) return [{ atMs: -Infinity, act: () => this.#take(free[rank]!.permit) }];
    const stalledAtMs = oldest.freeAtMs + lockQueueGraceMs;
    // Without a watch, the permit may have been taken long ago.
    if (this.#permitWatch === undefined) return [{ atMs: stalledAtMs, act: () => this.#poll(oldest.permit) }];
    const stepMs = lockQueueStepMs + this.#tripMs;
    const steps: Step[] = [
      // Nearer waiters pass first. The gaps between them shrink with the rank, so that many dead waiters cost little more than one.
      { atMs: stalledAtMs + 3 * Math.sqrt(rank) * stepMs, act: () => this.#pass(oldest) },
      // A call does not time out beside a free permit. Otherwise a queue of impatient callers would leave the lock idle.
      { atMs: this.#terms.bounds.endsAtMs() - 2 * stepMs, act: () => this.#take(oldest.permit) },
    ];
    // If a permit stays free, the earlier waiters may have left. So a waiter near the front reads the queue again.
    const doubtAtMs = Math.max(oldest.freeAtMs, this.#queueReadAtMs) + stepMs + rank * this.#tripMs;
    if (this.#isAtFront) steps.push({ atMs: doubtAtMs, act: () => this.#readQueue() });
    return steps;
  }

  #pollStep(): Step {
    const watch = this.#permitWatch;
    const rank = this.#ahead.length;
    if (!this.#isAtFront && watch?.isCurrent !== true) {
      const pauseMs = rank + 1 < lockQueueReadMax ? rank * lockQueuePollMsPerPlace : lockWatchedPollMs;
      const atMs = this.#askedAtMs + Math.max(lockPollMsMax, pauseMs);
      return { atMs, act: () => this.#poll(this.#turn.permit) };
    }
    // The watch reports neither a holder that it has missed nor the release of that holder, so such a permit is polled often.
    const { claims, keys } = this.#terms;
    const unwatched = claims.filter(({ key }) => watch?.isCurrent !== true || watch.get(key) === undefined);
    const polled = unwatched.length > 0 ? unwatched : claims;
    const atMs = this.#askedAtMs + (unwatched.length > 0 ? this.#backoffMs() : lockWatchedPollMs);
    return { atMs, act: () => this.#poll(keys.indexOf(polled[this.#polls % polled.length]!.key)) };
  }

  /** Reads who is ahead. It also stores this waiter's place, at first and after somebody has passed it. */
  async #readQueue(): Promise<undefined> {
    const placed = this.#placeKeptAtMs === -Infinity ? this.#keepPlace() : undefined;
    const beganAtMs = this.#nowMs;
    this.#readQueueAtMs = Infinity;
    const places = await this.#queue.upTo(this.place);
    this.#tripMs = Math.min(this.#tripMs, this.#nowMs - beganAtMs);
    this.#queueReadAtMs = this.#nowMs;
    if (places === undefined) this.#readQueueAtMs = this.#nowMs + lockPollMsMax;
    else {
      this.#ahead = places.filter(({ id }) => id !== idOf(this.place.value));
      if (placed === undefined && this.#ahead.length === places.length) this.#placeKeptAtMs = -Infinity;
      for (const { entry } of this.#permits.all) {
        this.#dropServed(entry);
        if (placed !== undefined) this.#leaveToThoseAhead(entry);
      }
      this.#watchPlace();
    }
    await placed;
  }

  async #keepPlace(): Promise<undefined> {
    this.#placeKeptAtMs = this.#nowMs;
    await this.#queue.keep(this.place);
  }

  #watchPlace(): void {
    this.#placeWatch?.close();
    this.#placeWatch = undefined;
    // With several permits the queue moves on past dead waiters at its head, so their places would say nothing about its progress.
    const headSize = Math.min(this.#terms.claims.length - 1, lockQueueFrontSize);
    const key = this.#ahead.slice(headSize).at(-lockQueueFrontSize)?.key;
    if (key === undefined) return;
    const watch = new EntryWatch([{ bytes: key, isPrefix: false }], this.#ports.watches, () => {
      if (watch.isCurrent && watch.get(key) === undefined) this.#readQueueAtMs = -Infinity;
      this.wake?.();
    });
    this.#placeWatch = watch;
  }

  #watchPermitsIfNeeded(): void {
    if (!this.#isAtFront && !this.#areTurnsLong) {
      this.#permitWatch?.close();
      this.#permitWatch = undefined;
      for (const { permit } of this.#permits.all)
        if (permit !== this.#turn.permit) this.#permits.forget(permit);
    } else if (this.#permitWatch === undefined) {
      const selectors = this.#terms.keys.permitSelectors(this.#terms.claims.length);
      this.#permitWatch = new EntryWatch(selectors, this.#ports.watches, (key) => this.#hear(key));
      this.#askedAtMs = this.#nowMs;
    }
  }

  #hear(changed: Buffer | undefined): void {
    const watch = this.#permitWatch!;
    for (const [permit, { key }] of this.#terms.claims.entries())
      if (changed === undefined ? watch.isCurrent : changed.equals(key)) this.#note(permit, watch.get(key));
    this.#polls = 0;
    this.wake?.();
  }

  /** Takes a permit that those ahead have left alone, and deletes their places. A waiter that is alive puts its place back. */
  async #pass({ permit }: KnownPermit): Promise<Claim | undefined> {
    const [passed, claim] = await Promise.all([this.#queue.headBefore(this.place), this.#take(permit)]);
    if (claim !== undefined) for (const { key, version } of passed) void this.#queue.delete(key, version);
    return claim;
  }

  async #take(permit: number): Promise<Claim | undefined> {
    const claim = this.#terms.claims[permit]!;
    this.#askedAtMs = this.#nowMs;
    claim.aimAt(this.#permits.get(permit)?.entry);
    const holder = await this.#terms.ask(claim);
    if (holder.is === 'own') return claim;
    this.#noteRefusal(permit, holder);
    return undefined;
  }

  /** Gives a holder's entry a new version, and changes nothing else. The holder notices that when it releases. */
  async #tell({ permit, entry }: KnownPermit): Promise<Claim | undefined> {
    // If holders change faster than this waiter can tell them, it tries to get in between two of them. It chooses by chance, because
    // a fixed pattern of requests can fall into step with the holder's, and then fails for ever.
    if (this.#hasMissedHolder && this.#ports.random.float() >= lateTellShare) return this.#take(permit);
    const { value, version: ifVersion } = entry!;
    const write = { key: this.#terms.keys.permit(permit), value, ttlMs: 0, ifVersion, keepTtl: true };
    this.#told.add(idOf(value));
    const result = await this.#ports.entries.write(write, this.#terms.briefBounds()).catch(() => undefined);
    this.#hasMissedHolder = result?.applied === false && result.current?.value.equals(value) !== true;
    if (result?.applied === false) this.#note(permit, result.current);
    return undefined;
  }

  async #poll(permit: number): Promise<Claim | undefined> {
    this.#polls += 1;
    if (this.#ahead.length === 0) return this.#take(permit);
    this.#askedAtMs = this.#nowMs;
    const entry = await this.#ports.entries.read(this.#terms.keys.permit(permit), this.#terms.briefBounds());
    this.#note(permit, entry);
    const unchangedSinceMs = Math.min(this.#turn.atMs, this.#permits.get(permit)!.freeAtMs);
    this.#areTurnsLong = unchangedSinceMs + lockQueueGraceMs <= this.#nowMs;
    return undefined;
  }

  #noteRefusal(permit: number, { current, serverTime }: Refusal): void {
    this.#permits.noteServerTime(serverTime);
    this.#note(permit, current);
  }

  #note(permit: number, entry: StoredEntry | undefined): void {
    if (this.#permits.get(permit) === undefined) this.#leaveToThoseAhead(entry);
    const before = this.#permits.get(permit)?.entry;
    if (!this.#permits.note(permit, entry, 2 * this.#tripMs)) return;
    const id = entry && idOf(entry.value);
    if (id === (before && idOf(before.value))) return;
    const atMs = Math.min(this.#nowMs, entry === undefined ? Infinity : this.#permits.writtenAtMs(entry));
    if (atMs > this.#turn.atMs) {
      this.#areTurnsLong = atMs - this.#turn.atMs >= lockQueueGraceMs;
      this.#turn = { permit, atMs };
    }
    if (entry !== undefined && this.#isAtFront) this.#checkOrder(entry, atMs);
    this.#dropServed(entry);
  }

  /** Has the queue read again if a turn does not fit the order that this waiter knows. */
  #checkOrder({ value, version }: StoredEntry, atMs: number): void {
    const index = this.#ahead.findIndex(({ id }) => id === idOf(value));
    // A watch misses turns, above all while it starts. So those before the served waiter have probably been served too.
    if (index >= this.#terms.claims.length) this.#readQueueAtMs = -Infinity;
    // Somebody from behind has been served, so this waiter has been passed, and has probably lost its place.
    if (index < 0 && isFromQueue(value) && atMs > this.#queueReadAtMs) {
      this.#readQueueAtMs = -Infinity;
      this.#placeKeptAtMs = -Infinity;
      if (this.#ahead.length === 0) this.#overlookedAtMs = Math.min(this.#overlookedAtMs, atMs);
      if (atMs > this.#overlookedAtMs + lockQueueStartMarginMs) this.#rejoin(version.timestamp);
    }
  }

  /** Moves to the end of the queue. After a long absence, the old place lies before the start from which the others read. */
  #rejoin(arrivedAt: number): void {
    this.place.remove(this.#terms.briefBounds()).catch(() => undefined);
    this.place = this.#queue.newPlace(arrivedAt, this.place.value);
    this.#overlookedAtMs = Infinity;
  }

  /** A permit names its holder, and a vacancy its last one. That waiter has had its turn. Those before it may not have. */
  #dropServed(entry: StoredEntry | undefined): void {
    if (entry !== undefined) this.#ahead = this.#ahead.filter(({ id }) => id !== idOf(entry.value));
  }

  /**
   * A waiter that joins behind others does not tell the holders that it finds. Each telling fails an extension or a commit of the holder
   * that is in flight, so a stream of new waiters would otherwise keep a far holder from both.
   */
  #leaveToThoseAhead(entry: StoredEntry | undefined): void {
    if (entry !== undefined && this.#ahead.length > 0) this.#told.add(idOf(entry.value));
  }

  /** Returns whether this entry has a holder that may not know of the queue. */
  #isUnaware(entry: StoredEntry | undefined): boolean {
    if (entry === undefined || !isLockEntry(entry) || isVacancy(entry)) return false;
    return !isFromQueue(entry.value) && !this.#told.has(idOf(entry.value));
  }

  #backoffMs(): number {
    return (
      jitteredBackoffMs(this.#polls, { maxMs: lockPollMsMax, random: this.#ports.random }) + 3 * this.#tripMs
    );
  }

  get #isAtFront(): boolean {
    return this.#placeWatch === undefined;
  }

  get #nowMs(): number {
    return this.#ports.clock.monotonicMs();
  }
}
