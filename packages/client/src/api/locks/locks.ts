/** `lock` and `tryLock`: how a lock is waited for and acquired. `held-lock.ts` keeps it from then on. */
import { beforeWrite, checkedSignal, checkNames, KeyQueues, lateError, type WaitBounds } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { keyBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Codec, Encodable } from '../../arguments/encoding.js';
import { watchLockOptionNames } from '../../arguments/option-names.js';
import { outsideCall } from '../../diagnostics.js';
import { lockPollMsMax, lockRequestMsMin, lockRequestsMax } from '../../limits.js';
import { boundKeptMs } from '../../limits/retries.js';
import { closedError } from '../../nodes/health/failure.js';
import type { EndpointPool } from '../../nodes/pool/endpoint-pool.js';
import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import { jitteredBackoffMs } from '../../operations/lifecycle/backoff.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import type { LockOptions, ResolvedOptions, WatchLockOptions } from '../../options.js';
import type { Timers } from '../../ports.js';
import { Claim, type Holder, isTransient, mayHaveApplied, type Refusal } from './claim.js';
import { HeldLock, type Lock } from './held-lock.js';
import { type LockState, watchHolders } from './holders.js';
import { LockQueue } from './lock-queue.js';
import { type LockCall, lockCallOf } from './lock-call.js';
import { LockKeys } from './lock-keys.js';
import { idOf, isFromQueue, isVacancy, newLockValue } from './lock-value.js';
import { Waiter, type WaiterPorts } from './waiter.js';

export interface LocksPorts extends Omit<WaiterPorts, 'queueStarts'> {
  readonly endpoints: Pick<EndpointPool, 'allowanceMs'>;
  /** Timers for background work. After the client's `unref()` they do not keep the process alive. */
  readonly timers: Timers;
}

export class Locks<K extends AnyEncoding> {
  readonly #options: Pick<ResolvedOptions<K, AnyEncoding>, 'timeoutMs'>;
  readonly #ports: LocksPorts & WaiterPorts;
  readonly #queues: KeyQueues;
  /** The held locks and pending clean-ups that `close` has to end. */
  readonly #open = new Set<{ close(): void }>();

  constructor(options: Pick<ResolvedOptions<K, AnyEncoding>, 'timeoutMs'>, ports: LocksPorts) {
    this.#options = options;
    this.#ports = { ...ports, queueStarts: new Map() };
    this.#queues = new KeyQueues(ports);
  }

  /**
   * Only the first of this client's callers asks the cluster. The others wait here until it has released the lock, or has got one of
   * several permits.
   */
  async lock(codec: Codec<K>, key: Encodable<K>, options: LockOptions): Promise<Lock> {
    const call = beforeWrite(() => lockCallOf(codec, key, options, this.#ports.clock));
    const { bounds, permits } = call;
    const name = call.keys.name.toString('latin1');
    // For an idle name the request begins before this call returns, so that `needsDrain` sees it.
    const isFirst = this.#queues.tryEnter(name, bounds.signal);
    const waiting = isFirst
      ? bounds
      : withCause(bounds, () => 'it waited behind an earlier call of this client');
    if (!isFirst) await this.#queues.enter(name, waiting);
    let lock: Lock | undefined;
    const leave = (): void => this.#queues.leave(name);
    try {
      const claim = await this.#acquire(call, waiting);
      lock = await this.#hold(call, claim, permits === 1 ? leave : undefined);
      return lock;
    } finally {
      if (lock === undefined || permits > 1) leave();
      for (const claim of call.claims) this.#cleanUp(claim);
    }
  }

  /** This takes a vacancy too, so it fails only if somebody holds the lock. */
  async tryLock(codec: Codec<K>, key: Encodable<K>, options: LockOptions): Promise<Lock | undefined> {
    const call = beforeWrite(() => lockCallOf(codec, key, options, this.#ports.clock));
    this.#ports.waits.checkNewCall(call.bounds.signal);
    try {
      for (const claim of this.#claimsOf(call)) {
        let holder = await this.#ask(claim, call.bounds);
        while (holder.is === 'other' && (holder.current === undefined || isVacancy(holder.current))) {
          claim.aimAt(holder.current);
          holder = await this.#ask(claim, call.bounds);
        }
        if (holder.is === 'own') return await this.#hold(call, claim);
      }
      return undefined;
    } finally {
      for (const claim of call.claims) this.#cleanUp(claim);
    }
  }

  watch(codec: Codec<K>, key: Encodable<K>, options: WatchLockOptions): AsyncGenerator<LockState, void> {
    const signal = checkedSignal(checkNames(options, watchLockOptionNames).signal);
    const call = { operation: 'watchLock', key, prefix: codec.prefixText, options };
    return watchHolders(new LockKeys(keyBytes(codec, key), codec), { signal, call }, this.#ports);
  }

  close(): void {
    for (const open of this.#open) open.close();
  }

  /** Returns a claim for each permit. Unless the call has waited, they begin at a random one, so that few requests find a free one. */
  #claimsOf(call: LockCall, hasWaited = false): Claim[] {
    const { keys, terms, permits } = call;
    const value = newLockValue(this.#ports.random, { hasWaited });
    const first = hasWaited || permits === 1 ? 0 : this.#ports.random.uint32();
    return Array.from({ length: permits }, (_, index) => {
      const claim = new Claim(keys.permit((first + index) % permits), { ...terms, value }, this.#ports);
      call.claims.add(claim);
      return claim;
    });
  }

  /** The first request shows whether the cluster can be used at all. Later the caller is waiting anyway, and outlasts an outage. */
  async #acquire(call: LockCall, bounds: WaitBounds): Promise<Claim> {
    const { keys } = call;
    let first!: Refusal & { readonly permit: number };
    for (const claim of this.#claimsOf(call)) {
      const holder = await this.#ask(claim, bounds);
      if (holder.is === 'own') return claim;
      first = { ...holder, permit: keys.indexOf(claim.key) };
      call.claims.delete(claim);
      this.#cleanUp(claim);
      // Others wait already, so the remaining permits are theirs first.
      if (isVacancy(holder.current) || (holder.current && isFromQueue(holder.current.value))) break;
    }
    const waiting = withCause(bounds, () => 'this call found it held by another');
    const ask = (claim: Claim): Promise<Holder> => this.#ask(claim, waiting);
    const briefBounds = (): Bounds => this.#briefBounds(bounds.signal);
    const terms = { keys, claims: this.#claimsOf(call, true), bounds: waiting, ask, briefBounds };
    const waiter = new Waiter(terms, first, this.#ports);
    try {
      return await waiter.wait();
    } finally {
      call.claims.add(waiter.place);
    }
  }

  /** A request takes up to four round trips, for which two allowances suffice. */
  #briefBounds(signal?: AbortSignal): Bounds {
    return { timeoutMs: lockRequestMsMin + 2 * this.#ports.endpoints.allowanceMs, signal };
  }

  /** Finds out who has the lock, and takes it if nobody has. After `unknown` it asks again. */
  async #ask(claim: Claim, bounds: WaitBounds): Promise<Holder> {
    const { clock, waits } = this.#ports;
    for (let requests = 1; ; requests += 1) {
      const leastMs = this.#briefBounds().timeoutMs;
      const leftMs = Math.max(leastMs, Math.ceil(bounds.endsAtMs() - clock.monotonicMs()));
      const timeoutMs = Math.min(this.#options.timeoutMs, leftMs);
      try {
        const holder = await claim.put({ timeoutMs, signal: bounds.signal });
        if (holder.is === 'other' && holder.current && !isLockEntry(holder.current))
          throw blockedByDataError();
        // A slow acquisition has used up much of its lease. The next request extends it before the caller gets the lock.
        if (holder.is === 'other' || claim.leaseLeftMs > claim.leaseMs / 2) return holder;
      } catch (error) {
        if (!isTransient(error) || !mayHaveApplied(error) || requests === lockRequestsMax) throw error;
      }
      if (requests === lockRequestsMax)
        throw lateError('the nodes answer too slowly for the ttlMs of this lock');
      await waits.pause(this.#backoffMs(requests - 1), bounds);
    }
  }

  #backoffMs(round: number): number {
    return jitteredBackoffMs(round, { maxMs: lockPollMsMax, random: this.#ports.random });
  }

  async #hold(call: LockCall, claim: Claim, onEnd?: () => void): Promise<Lock> {
    if (this.#ports.waits.isClosed) throw closedError('unknown');
    call.claims.delete(claim);
    const { keys, named } = call;
    const { value } = claim;
    const labelKey = call.label === undefined ? undefined : keys.label(claim.version!.timestamp, call.label);
    const label = labelKey && new Claim(labelKey, { ...call.terms, value }, this.#ports);
    const terms = { call: named, timeoutMs: this.#options.timeoutMs, permit: keys.indexOf(claim.key), label };
    const lock = new HeldLock(claim, terms, {
      timers: this.#ports.timers,
      hasWaiters: () => new LockQueue(keys, () => this.#briefBounds(), this.#ports).hasOthers(idOf(value)),
      onEnd: (ended) => {
        this.#open.delete(ended);
        onEnd?.();
      },
    });
    this.#open.add(lock);
    if (label !== undefined) await lock.keepLabel(this.#briefBounds());
    return lock;
  }

  /**
   * Frees a lock that its caller gave up, so that others need not wait for its expiry. A request in flight may still take the
   * lock after the first removal, so a second follows once no node accepts that request's timestamp any more.
   */
  #cleanUp(claim: Claim): void {
    if (!claim.mayBeStored || this.#ports.waits.isClosed) return;
    const remove = (): Promise<boolean> =>
      claim.remove({ timeoutMs: this.#options.timeoutMs, signal: undefined }).catch(() => false);
    void remove();
    if (!claim.isInDoubt) return;
    const cancel = this.#ports.timers.after(boundKeptMs, () => {
      cleanUp.close();
      void outsideCall(remove);
    });
    const cleanUp = {
      close: (): void => {
        cancel();
        this.#open.delete(cleanUp);
      },
    };
    this.#open.add(cleanUp);
  }
}

/** Nobody will release such a key, so a caller that took it for a held lock would wait, or skip its work, for ever. */
function blockedByDataError(): KvError {
  return new KvError(
    'invalid-argument',
    "the key holds ordinary data, and not a lock; give the lock a key of its own, as with the prefix 'lock:'",
    { outcome: 'not-applied' },
  );
}

function withCause(bounds: WaitBounds, cause: () => string): WaitBounds {
  return { ...bounds, lateness: () => `${bounds.lateness()}; ${cause()}` };
}
