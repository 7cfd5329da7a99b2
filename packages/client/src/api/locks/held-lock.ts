import {
  checkNoOptions,
  detachable,
  type FailedCall,
  nameCall,
  namingCall,
  type NoOptions,
  type Transaction,
  typedTransaction,
  withCall,
} from '@kv/arguments';
import { isKvError, KvError, toKvError } from '@kv/errors';
import type { Version } from '@kv/hlc';

import { outsideCall } from '../../diagnostics.js';
import {
  extensionLatencies,
  extensionPauseShare,
  extensionsPerLease,
  leaseCheckMs,
  lockRequestMsMin,
  lockRequestsMax,
} from '../../limits.js';
import { backoffMsFirst } from '../../limits/retries.js';
import { closedError } from '../../nodes/health/failure.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import type { Timers } from '../../ports.js';
import { type Claim, mayHaveApplied } from './claim.js';

type AnyTransaction = Transaction<never, never, unknown, Version>;

/** A lock that this client holds, and extends until it is released or lost. */
export interface Lock extends AsyncDisposable {
  /** The fencing token. It is greater for each later holder of the same name and `permit`. */
  readonly token: number;
  /** Which of the `permits` this is, from 0. */
  readonly permit: number;
  /**
   * Aborts when the lock is lost or the client is closed, with a KvError that says why. `release` does not abort it.
   *
   * A holder that cannot extend the lock gives it up `ttlMs` − 1,000 ms after it sent the last successful request. It
   * notices a deleted or overwritten key within a third of that time. It also checks the wall clock, so the signal
   * aborts within a second of waking if the lock expired during a suspend. Setting the wall clock that far forward
   * loses the lock too.
   */
  readonly signal: AbortSignal;
  /** Frees the lock, or lets it expire when `minHoldMs` has passed. It can be repeated. If it rejects, the lock expires by itself. */
  release(): Promise<void>;
  /** Frees the lock at once, even within `minHoldMs`. Call it in place of `release` if the work could not begin. */
  cancel(): Promise<void>;
  /** Lets a transaction commit only while this lock is held, and rejects if it is not. Each extension reruns the function, so call this last. */
  requireIn(tx: AnyTransaction): Promise<void>;
}

interface HeldLockTerms {
  /** The key as the caller gave it, and the prefix of its namespace, which errors name. */
  readonly call: Omit<FailedCall, 'operation'>;
  /** The time limit of each request. */
  readonly timeoutMs: number;
  readonly permit: number;
  /** The entry of the holder's label, which lives as long as the lock. */
  readonly label: Claim | undefined;
}

export interface HeldLockPorts {
  readonly timers: Timers;
  /** Reads whether others stand in the lock's queue. It never fails. */
  readonly hasWaiters: () => Promise<boolean>;
  /** Called once, when the lock was lost or its release has ended. */
  readonly onEnd: (lock: HeldLock) => void;
}

export class HeldLock implements Lock {
  readonly token: number;
  readonly permit: number;
  readonly #claim: Claim;
  readonly #terms: HeldLockTerms;
  readonly #ports: HeldLockPorts;
  readonly #controller = new AbortController();
  #state: 'held' | 'lost' | 'released' = 'held';
  #released: Promise<void> | undefined;
  /** The error of the latest extension, if it failed. */
  #failure: KvError | undefined;
  /** How long it took to acquire the lock, or to extend it last. The lease begins when the request is sent. */
  #latencyMs: number;
  #isExtending = false;
  /** The latest write of the label. A release waits for it, or it could store the label again afterwards. */
  #labelKept: Promise<void> | undefined;
  #cancelExtension = (): void => undefined;
  #cancelLeaseCheck = (): void => undefined;

  constructor(claim: Claim, terms: HeldLockTerms, ports: HeldLockPorts) {
    this.token = claim.version!.timestamp;
    this.permit = terms.permit;
    this.#claim = claim;
    this.#terms = terms;
    this.#ports = ports;
    this.#latencyMs = claim.leaseMs - claim.leaseLeftMs;
    claim.grant();
    terms.label?.grant();
    this.#scheduleLeaseCheck();
    this.#extendLater(0);
  }

  get signal(): AbortSignal {
    // After a long synchronous task the lease may be over before its timer has fired.
    this.#checkLease();
    return this.#controller.signal;
  }

  readonly release = detachable((rest) => this.#releaseOnce(rest, 'release'));

  readonly cancel = detachable((rest) => {
    this.#claim.waiveHold();
    this.#terms.label?.waiveHold();
    return this.#releaseOnce(rest, 'cancel');
  });

  /** The read adds a check of the entry's version to the commit, so no clock of this process plays a part. */
  readonly requireIn = async (tx: AnyTransaction, ...rest: NoOptions): Promise<void> => {
    this.#checkNoOptions(rest, 'requireIn');
    const { key, value } = this.#claim;
    const decodeValue = (stored: Uint8Array): boolean => value.equals(stored);
    const own = typedTransaction(tx, { encodeKey: () => key, encodeValue: () => value, decodeValue });
    const name = this.#terms.call.key as never;
    // The second read is cached. If the caller has not awaited this, it comes late, which fails the transaction.
    await own.has(name);
    if ((await own.get(name)) === true && !this.signal.aborted && this.#isHeld()) return;
    throw new KvError('unavailable', 'the lock is no longer held', {
      reason: 'lease-lost',
      outcome: 'not-applied',
    });
  };

  /** A failed release is no reason to fail the work that was done under the lock: the lock expires by itself. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.release().catch(() => undefined);
  }

  /** Stores or extends the label. It never fails, because the lock holds without its label too. */
  async keepLabel(bounds: Bounds): Promise<void> {
    this.#labelKept = this.#terms.label?.keep(bounds);
    await this.#labelKept;
  }

  /** The key is left to expire, since the holder may still be at work. */
  close(): void {
    this.#lose(closedError());
  }

  /** Timers stand still while the machine is suspended, so one long timer would notice the end of the lease too late. */
  #scheduleLeaseCheck(): void {
    const leftMs = this.#claim.leaseLeftMs;
    this.#cancelLeaseCheck = this.#ports.timers.after(Math.max(0, Math.min(leftMs, leaseCheckMs)), () => {
      this.#checkLease();
      if (this.#state !== 'held') return;
      // A shorter suspend has used up a part of the lease, so the next extension is due earlier than its timer fires.
      if (leftMs - this.#claim.leaseLeftMs > 2 * leaseCheckMs && !this.#isExtending) {
        this.#cancelExtension();
        this.#extendLater(0);
      }
      this.#scheduleLeaseCheck();
    });
  }

  #checkLease(): void {
    if (this.#state !== 'held' || this.#claim.leaseLeftMs > 0) return;
    const cause = this.#failure;
    const message = 'the lock was lost, because it could not be extended in time';
    this.#lose(new KvError('timeout', cause ? `${message}: ${cause.message}` : message, { cause }));
  }

  #extendLater(pauseMsMin: number): void {
    const { leaseMs, leaseLeftMs } = this.#claim;
    const dueInMs = leaseLeftMs - leaseMs + leaseMs / extensionsPerLease;
    this.#cancelExtension = this.#ports.timers.after(
      Math.max(pauseMsMin, dueInMs),
      () => void this.#extend(),
    );
  }

  async #extend(): Promise<void> {
    this.#checkLease();
    if (this.#state !== 'held') return;
    const bounds = { timeoutMs: this.#extensionTimeoutMs(), signal: undefined, isUrgent: true };
    const leaseLeftMsBefore = this.#claim.leaseLeftMs;
    this.#isExtending = true;
    try {
      const holder = await outsideCall(() => this.#claim.put(bounds));
      this.#failure = undefined;
      // An extension that only finds the new version from a waiter leaves the lease as it is, and measures no latency.
      const { leaseMs, leaseLeftMs } = this.#claim;
      if (leaseLeftMs > leaseLeftMsBefore) this.#latencyMs = leaseMs - leaseLeftMs;
      if (holder.is === 'other') {
        this.#lose(
          new KvError('unavailable', 'the lock was lost: its key has expired, or was deleted or overwritten'),
        );
      } else if (this.#isHeld()) void outsideCall(() => this.keepLabel(bounds));
    } catch (error) {
      this.#failure = toKvError(error);
    }
    this.#isExtending = false;
    const pauseMs = Math.max(backoffMsFirst, this.#claim.leaseLeftMs * extensionPauseShare);
    if (this.#isHeld()) this.#extendLater(this.#failure === undefined ? 0 : pauseMs);
  }

  /**
   * A request gets half of the remaining lease, so that a silent node leaves time to ask another. It gets more if the last one was
   * slow, because a second request would then have too little time as well.
   */
  #extensionTimeoutMs(): number {
    const { leaseLeftMs } = this.#claim;
    const neededMs = Math.min(leaseLeftMs, extensionLatencies * this.#latencyMs);
    const shareMs = Math.ceil(Math.max(lockRequestMsMin, leaseLeftMs / 2, neededMs));
    return Math.min(this.#terms.timeoutMs, shareMs);
  }

  #isHeld(): boolean {
    return this.#state === 'held';
  }

  #lose(reason: KvError): void {
    if (this.#state !== 'held') return;
    this.#stop('lost');
    this.#ports.onEnd(this);
    nameCall(reason, { ...this.#terms.call, operation: 'lock' });
    this.#controller.abort(reason);
  }

  /** Options are refused only after the release. Otherwise the lock would be extended for ever. */
  #releaseOnce(rest: readonly unknown[], operation: string): Promise<void> {
    this.#released ??= this.#release();
    return rest.length === 0
      ? this.#released
      : this.#released.then(() => this.#checkNoOptions(rest, operation));
  }

  #checkNoOptions(rest: readonly unknown[], operation: string): void {
    namingCall({ ...this.#terms.call, operation }, () => checkNoOptions(rest));
  }

  async #release(): Promise<void> {
    this.#checkLease();
    if (this.#state === 'lost') {
      // The key may outlive the lease. The holder has been told of the loss, so it need not wait for this or hear of a failure.
      // Within `minHoldMs` the key is left alone: it expires late enough, and after a suspend a new expiry would be too late.
      if (this.#claim.version !== undefined && this.#claim.holdLeftMs === 0)
        this.#remove().catch(() => undefined);
      return;
    }
    this.#stop('released');
    try {
      await this.#remove();
    } catch (error) {
      throw withCall(error, { ...this.#terms.call, operation: 'release' });
    } finally {
      this.#ports.onEnd(this);
    }
  }

  async #remove(): Promise<void> {
    const bounds = { timeoutMs: this.#terms.timeoutMs, signal: undefined, isUrgent: true };
    for (let requests = 1; ; requests += 1) {
      try {
        await this.#claim.remove(bounds, this.#ports.hasWaiters);
        await this.#labelKept;
        await this.#terms.label?.remove(bounds).catch(() => false);
        return;
      } catch (error) {
        if (!isKvError(error) || !mayHaveApplied(error) || requests === lockRequestsMax) throw error;
      }
    }
  }

  #stop(state: 'lost' | 'released'): void {
    this.#state = state;
    this.#cancelExtension();
    this.#cancelLeaseCheck();
  }
}
