import { KvError } from '@kv/errors';
import type { CheckRequest, CheckResponse } from '@kv/proto';

import { contactTimeoutMs, statusOverdueMs } from '../../limits/health.js';
import { congestedMs } from '../../limits/load.js';
import type { Timers } from '../../ports.js';
import type { CallOptions } from '../../transport/transport.js';
import type { ClientState } from '../estimates/client-state.js';
import { closedError } from './failure.js';
import type { Contact } from './member.js';

/** Calls that the client makes for itself. They must be answered soon, and end when the client is closed. */
export class TimedCalls {
  readonly #timers: Timers;
  readonly #client: ClientState;
  readonly #controllers = new Set<AbortController>();

  constructor(timers: Timers, client: ClientState) {
    this.#client = client;
    this.#timers = timers;
  }

  /** An address that no member has may be a proxy, where an open stream of checks would hold a further connection to a node. */
  async check(contact: Contact, request: CheckRequest): Promise<CheckResponse> {
    const { endpoint, connection, member, queue } = contact;
    const isDirect = member.health?.cluster.addresses.includes(endpoint) === true;
    const ask = (call: CallOptions): Promise<CheckResponse> =>
      isDirect && connection.check ? connection.check(request, call) : connection.status(request, call);
    const response = await this.run(contact, ask, ({ waitedMs = 0 }) => waitedMs);
    if (response.crowded === true) {
      this.#client.crowdedAtMs = queue.nowMs();
      member.roundTrip.rest(queue.nowMs());
    }
    return response;
  }

  /**
   * A call that waits behind large values gets more time for as long as its connection moves. So does one whose connection was only just
   * made, which takes up to three round trips. While nodes refuse work, a call gets twice the time, because load alone can delay it
   * by a second.
   *
   * @param waitedMsOf Returns how long the node has held its answer back, which is no part of the round trip.
   */
  async run<T>(
    { connection, queue, member }: Contact,
    call: (options: CallOptions) => Promise<T>,
    waitedMsOf?: (response: T) => number,
  ): Promise<T> {
    const controller = new AbortController();
    const { signal } = controller;
    this.#controllers.add(controller);
    let cancel = (): void => undefined;
    const wait = ({ isFirst }: { readonly isFirst: boolean }): void => {
      const bytesBefore = connection.receivedBytes ?? 0;
      cancel = this.#timers.after(contactTimeoutMs, () => {
        const hasMoved = (connection.receivedBytes ?? 0) > bytesBefore;
        const nowMs = queue.nowMs();
        const isInTransfer = hasMoved && (bytesBefore === 0 || member.line.carriesLargeValues(nowMs));
        const isOverloaded = nowMs - this.#client.refusedAtMs < congestedMs;
        if (isInTransfer || (isFirst && isOverloaded)) wait({ isFirst: false });
        else controller.abort(new KvError('timeout', `no answer within ${contactTimeoutMs} ms`));
      });
    };
    wait({ isFirst: true });
    const beganAtMs = queue.nowMs();
    const backlogMs = queue.backlogMs(beganAtMs);
    try {
      const response = await new Promise<T>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error));
        call({ signal, timeoutMs: contactTimeoutMs }).then(resolve, reject);
      });
      const nowMs = queue.nowMs();
      const callMs = Math.max(0, nowMs - beganAtMs - (waitedMsOf?.(response) ?? 0));
      const ownDelayMs = nowMs - this.#client.busyAtMs < congestedMs ? statusOverdueMs : 0;
      const isBusy = callMs < ownDelayMs + Math.max(backlogMs, queue.backlogMs(nowMs));
      member.roundTrip.observeCall(callMs, { isBusy });
      return response;
    } finally {
      cancel();
      this.#controllers.delete(controller);
    }
  }

  close(): void {
    for (const controller of this.#controllers) controller.abort(closedError());
  }
}
