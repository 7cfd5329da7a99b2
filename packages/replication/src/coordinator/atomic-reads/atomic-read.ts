/**
 * Reads several keys at one instant (rule *Atomic reads*; Afek et al., "Atomic snapshots of shared memory", 1993):
 *
 * 1. read: a round makes a strong read of each key (`read-round.ts`). It may be enough by itself (rule *Single round*)
 * 2. compare: if the next round finds the same versions, they all held between the two rounds
 * 3. hold: from the third round on, or earlier beside slow commits, new writes of the keys wait at all members (`holds.ts`), so the changes come to an end
 *
 * The promise: the read is strictly serializable with commits, updates and strong reads. Holds play no part in that, and only make it end.
 */
import { KvError, toKvError } from '@kv/errors';
import { compareVersions, physicalMs, type Timestamp } from '@kv/hlc';

import { latestTime, serverTime } from '../../replica/times.js';
import { travelMs } from '../../replica/travel.js';
import type { Batcher } from '../batching/batcher.js';
import type { Caller } from '../caller.js';
import { reportDefect } from '../context.js';
import { Operation } from '../operation.js';
import type { CallOptions } from '../requests.js';
import { hashesOf } from './held-keys.js';
import type { Holds } from './holds.js';
import { holdRoundTrips, laterHoldGrowth, roundsBeforeHold, slowLooksMs } from './limits.js';
import type { HoldShare } from './read-holds.js';
import { ReadRound } from './read-round.js';
import type { KeyToRead, Sighting } from './sighting.js';

export interface AtomicReadResult {
  /** One entry for each key. Values beyond `atomicReadBytesMax` in all are left out. */
  readonly entries: readonly Sighting[];
  /** The total size of the values that are not left out. */
  readonly valueBytes: number;
  readonly serverTime: Timestamp;
}

export interface AtomicReadPorts {
  /** Returns the batcher of the newest view. */
  readonly current: () => Batcher;
  readonly holds: Holds;
}

export class AtomicRead extends Operation<never, never, AtomicReadResult> {
  readonly #keys: readonly KeyToRead[];
  readonly #ports: AtomicReadPorts;
  #share: HoldShare | undefined = undefined;

  constructor(
    keys: readonly KeyToRead[],
    ports: AtomicReadPorts,
    options: CallOptions,
    caller: Caller<AtomicReadResult>,
  ) {
    super(ports.current().context, options, caller);
    this.#keys = keys;
    this.#ports = ports;
  }

  start(): void {
    // In the shared queue of time-outs, a read would keep its values in memory after it has ended.
    this.timeDeadline();
    this.#run().catch((error: unknown) => {
      reportDefect(this.context, error);
      this.#fail(toKvError(error));
    });
  }

  override onDeadline(): void {
    this.#fail(new KvError('timeout', 'the keys were not read at one instant before the deadline'));
  }

  override abandon(cause?: unknown): void {
    this.#fail(new KvError('timeout', 'the caller gave up', { cause }));
  }

  /** The steps are written out in `#run`, so there is no core and there are no effects. */
  protected execute(): void {}

  async #run(): Promise<void> {
    const { clock } = this.context;
    const deadlineAtMs = this.deadlineAtMs(clock.monotonicMs());
    let before: readonly Sighting[] | undefined;
    let rounds = 0;
    let equalRounds = 1;
    while (!this.isOver) {
      const beganAtMs = physicalMs(latestTime(this.context));
      const round = new ReadRound(this.#ports.current, { keys: this.#keys, before, deadlineAtMs });
      const open = await round.askOwners();
      const isInstant = await (open.length === 0 ? round.finish(open) : this.#holdIfSlow(round.finish(open)));
      const now = round.sightings;
      let entries = isInstant ? now : undefined;
      rounds += 1;
      equalRounds = entries === undefined && before && haveSameVersions(before, now) ? equalRounds + 1 : 1;
      if (equalRounds > 1) entries = entriesAt(beganAtMs, { before: before!, now, equalRounds });
      if (entries !== undefined) this.#answer(entries);
      else if (rounds >= roundsBeforeHold && equalRounds === 1) await this.#keepHold();
      before = now;
    }
  }

  /** Without a hold, the looks of one round can wait behind one commit after another. */
  #holdIfSlow(looks: Promise<boolean>): Promise<boolean> {
    const { health, timers } = this.context;
    const onSlow = (): void => {
      if (this.isOver) return;
      cancelTimer = timers.after(slowLooksMs, onSlow);
      this.#keepHold().catch((error: unknown) => this.#fail(toKvError(error)));
    };
    let cancelTimer = timers.after(slowLooksMs + holdRoundTrips * travelMs(health), onSlow);
    return looks.finally(() => cancelTimer());
  }

  /** Gets a hold unless one is in force. Only the first may be one that has begun already, or the read could always come too late. */
  async #keepHold(): Promise<void> {
    const before = this.#share;
    if (this.isOver || before?.hold.isOver === false) return;
    before?.leave();
    const { ofReads } = this.#ports.holds;
    const hashes = hashesOf(this.#keys.map(({ key }) => key));
    if (before === undefined) this.#share = ofReads.joinLate(hashes) ?? ofReads.awaitTurn(hashes, 1);
    else this.#share = ofReads.awaitTurn(hashes, before.isLate ? 1 : laterHoldGrowth);
    await this.#share.hold.begun;
  }

  #answer(entries: readonly Sighting[]): void {
    this.#share?.leave();
    const valueBytes = entries.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    this.resolve({ entries, valueBytes, serverTime: serverTime(this.context) });
  }

  #fail(error: KvError): void {
    this.#share?.leave();
    this.reject(error);
  }
}

/** A version never returns, so a key that has the same in two rounds had it all the time in between. */
function haveSameVersions(before: readonly Sighting[], now: readonly Sighting[]): boolean {
  return before.every(({ version }, index) => compareVersions(version, now[index]!.version) === 0);
}

interface EqualRounds {
  readonly before: readonly Sighting[];
  readonly now: readonly Sighting[];
  /** How many rounds in a row have found these versions. */
  readonly equalRounds: number;
}

/**
 * Returns the entries at the time when the later of two equal rounds began, or undefined if another round is needed. An entry expires
 * without a new version, and another client may have seen that, and then made a write that the earlier round shows. After three equal
 * rounds no such write is possible, so further expiries do not count. Otherwise short lifetimes could starve the read.
 */
function entriesAt(atMs: number, { before, now, equalRounds }: EqualRounds): Sighting[] | undefined {
  const entries = [];
  for (const [index, earlier] of before.entries()) {
    const later = now[index]!;
    const hasExpired = earlier.valueBytes !== undefined && later.valueBytes === undefined;
    if (hasExpired && equalRounds < 3) return undefined;
    entries.push(hasExpired && earlier.expiresAtMs <= atMs ? later : earlier);
  }
  return entries;
}
