/**
 * Accepts operations within the client's limits, and holds all that are in flight. Each operation runs its
 * own attempts.
 */
import { KvError } from '@kv/errors';

import { overloadedRetryMs } from '../limits/load.js';
import { closedError } from '../nodes/health/failure.js';
import type { Contact } from '../nodes/health/member.js';
import type { Sickness } from '../nodes/health/sickness.js';
import { GoAhead } from './kinds/atomic-read.js';
import { createOperationIds } from './kinds/operation-ids.js';
import type { AttemptPorts, RoutingPorts } from './lifecycle/attempt-ports.js';
import { BackPressure } from './lifecycle/back-pressure.js';
import type { Operation, Waiter } from './lifecycle/base-operation.js';
import { Latencies } from './lifecycle/latencies.js';
import { Overload } from './lifecycle/overload.js';
import { Schedule } from './lifecycle/schedule.js';
import { checkLateNodes, failAttemptsAt, overtakeAttemptsAt } from './supervisors/late-operations.js';
import { NearStalls } from './supervisors/near-stalls.js';
import { SlowLinks } from './supervisors/slow-links.js';

export interface AttemptsOptions {
  /** The most operations that may be in flight or waiting. */
  readonly operationsMax: number;
  readonly bytesMax: number;
}

export class Attempts {
  readonly options: AttemptsOptions;
  readonly ports: AttemptPorts;
  readonly overload: Overload;
  readonly backPressure: BackPressure;
  /** The number of operations that have ended so far. */
  ended = 0;
  readonly #schedule: Schedule<Operation>;
  readonly #nearStalls: NearStalls;
  #bytes = 0;
  #isClosed = false;
  #updateIds: (() => Buffer) | undefined = undefined;

  constructor(options: AttemptsOptions, ports: RoutingPorts) {
    this.options = options;
    this.backPressure = new BackPressure(options, ports);
    const onDue = (operation: Operation, nowMs: number): void => operation.due(nowMs);
    const onTick = (nowMs: number): number | undefined => {
      slowLinks.look(nowMs);
      return checkLateNodes(this.#schedule, ports, nowMs);
    };
    this.#schedule = new Schedule({ onDue, onTick }, ports);
    this.overload = new Overload(this.#schedule, ports.endpoints.client);
    this.#nearStalls = new NearStalls({ ...ports, schedule: this.#schedule, overload: this.overload });
    this.ports = {
      ...ports,
      schedule: this.#schedule,
      latencies: new Latencies(),
      overload: this.overload,
      backPressure: this.backPressure,
      nearStalls: this.#nearStalls,
      sendGoAhead: (contact, key) =>
        void this.run(new GoAhead(contact, key, this.ports.nextUpdateId())).catch(() => undefined),
      nextUpdateId: () => (this.#updateIds ??= createOperationIds(ports.random))(),
      onOver: (bytes) => this.#countOver(bytes),
    };
    const slowLinks = new SlowLinks({ ...this.ports, schedule: this.#schedule });
  }

  /** The number of operations in flight, and their bytes. */
  get load(): { readonly operations: number; readonly bytes: number } {
    return { operations: this.#schedule.size, bytes: this.#bytes };
  }

  /** Starts an operation. The waiter gets the result together with `place`, and is never called from within this method. */
  begin<T>(operation: Operation<T>, waiter: Waiter<T>, place = 0): void {
    const refusal = this.#refusal(operation);
    if (refusal !== undefined) {
      // Reject in a microtask: a caller that starts many operations must not be called back while it starts them.
      void Promise.resolve().then(() => waiter.reject(refusal, place));
      return;
    }
    this.#bytes += operation.bytes;
    operation.run(this.ports, waiter, place);
  }

  /** Like `begin`, but returns the result as a promise. */
  run<T>(operation: Operation<T>): Promise<T> {
    return new Promise((resolve, reject) => this.begin(operation, { resolve, reject }));
  }

  /** Sends the attempts that wait at a sick node to other nodes. */
  leave(contact: Contact, sickness: Sickness): void {
    failAttemptsAt(this.#schedule, { contact, sickness }, this.ports.clock.monotonicMs());
  }

  /** Frees the windows of the late attempts at a node that has answered a later check. */
  overtake(contact: Contact, askedAtMs: number): void {
    overtakeAttemptsAt(this.#schedule, { contact, askedAtMs }, this.ports.clock.monotonicMs());
  }

  loopDelayMs(nowMs: number): number {
    return this.#schedule.delayedMs(nowMs);
  }

  close(): void {
    this.#isClosed = true;
    this.ports.keyOrder.close();
    for (let operation = this.#schedule.first; operation !== undefined; operation = this.#schedule.first) {
      const last = operation;
      last.abort(() => closedError(last.outcome));
    }
    this.#schedule.rest();
    this.backPressure.excuseWaits();
    this.#nearStalls.close();
    this.ports.checks.close();
  }

  #refusal({ bytes, bounds: { signal }, outcome }: Operation): unknown {
    if (this.#isClosed) return closedError(outcome);
    if (signal?.aborted === true) return signal.reason;
    const { operationsMax, bytesMax } = this.options;
    const { operations } = this.load;
    if (operations < operationsMax && (this.#bytes + bytes <= bytesMax || operations === 0)) return undefined;
    const message = `this client already has ${operations} operations with ${this.#bytes} bytes in flight; send fewer at once, or raise operationsMax or bytesMax`;
    return new KvError('overloaded', message, { outcome, retryAfterMs: overloadedRetryMs });
  }

  #countOver(bytes: number): void {
    this.ended += 1;
    this.#bytes -= bytes;
    if (this.#schedule.size === 0) this.ports.busyPoll.rest();
  }
}
