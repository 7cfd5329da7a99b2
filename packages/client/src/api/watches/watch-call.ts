import { throwIfAborted } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { WatchRequest, WatchResponse } from '@kv/proto';
import type { WatchPage } from '@kv/watch';

import { listingSilenceMsMax, markSilenceMsMax } from '../../limits.js';
import type { Contact } from '../../nodes/health/member.js';
import { versionOf } from '../../operations/kinds/entry.js';
import type { TimePorts } from '../../ports.js';
import { type Moment, momentOf } from '../../transport/moment.js';

/** One call of a watch at one node. It fails when the node sends no page or mark for too long (rule *Gaps*). */
export class WatchCall {
  readonly contact: Contact;
  readonly beganAt: Moment;
  marksReceived = 0;
  onPage: () => unknown = () => undefined;
  readonly #ports: TimePorts;
  readonly #end = new AbortController();
  readonly #answers: AsyncIterator<WatchResponse, unknown> | undefined;
  /** Rejects the wait for an answer. */
  #interrupt: ((reason: unknown) => void) | undefined;
  /**
   * The time spent waiting since the last mark, or `undefined` before the first. A slow reader's time does not count against the
   * node.
   */
  #waitedMs: number | undefined;

  constructor(contact: Contact, request: WatchRequest, ports: TimePorts) {
    this.contact = contact;
    this.beganAt = momentOf(ports.clock);
    this.#ports = ports;
    this.#answers = contact.connection.watch?.(request, { signal: this.#end.signal })[Symbol.asyncIterator]();
  }

  /** Aborts with the reason of `end`. */
  get ended(): AbortSignal {
    return this.#end.signal;
  }

  /** Resolves once the node has accepted the watch. */
  async accepted(): Promise<this> {
    if (this.#answers === undefined) throw new KvError('unimplemented', 'the transport offers no watches');
    await this.#answer();
    return this;
  }

  async next(): Promise<WatchPage> {
    const { clock, timers } = this.#ports;
    const beganAtMs = clock.monotonicMs();
    const leftMs = this.#waitedMs === undefined ? listingSilenceMsMax : markSilenceMsMax - this.#waitedMs;
    let isAnswered = false;
    const giveUp = (): void => {
      if (!isAnswered)
        this.end(new KvError('timeout', 'the node has stopped confirming that the watch is current'));
    };
    // If this process was blocked, the answer may have arrived long ago, and is read in the next turn.
    const cancel = timers.after(Math.max(0, leftMs), () => timers.nextTurn(giveUp));
    const { entries, gone, syncedAtMs, isWhole } = await this.#answer().finally(cancel);
    isAnswered = true;
    this.onPage();
    if (syncedAtMs !== 0) {
      this.marksReceived += 1;
      this.#waitedMs = 0;
    } else if (this.#waitedMs !== undefined) this.#waitedMs += clock.monotonicMs() - beganAtMs;
    return {
      entries: entries.map(({ key, value, version, expiresAtMs }) => ({
        key,
        value,
        version: versionOf(version),
        expiresAtMs,
      })),
      gone,
      syncedAtMs,
      isWhole,
    };
  }

  /** Ends the call. Pages that still arrive are dropped, because a later call may already have reported something newer. */
  end(reason?: unknown): void {
    this.#end.abort(reason);
    this.#interrupt?.(this.#end.signal.reason);
  }

  #answer(): Promise<WatchResponse> {
    return new Promise((resolve, reject) => {
      throwIfAborted(this.#end.signal);
      this.#interrupt = reject;
      this.#answers!.next().then((result) => {
        if (result.done === true) reject(new KvError('unavailable', 'the watch was cut short'));
        else resolve(result.value);
      }, reject);
    });
  }
}
