import { heldCostMax, waitPressureMsMax } from '../../limits/load.js';
import type { Windowed } from '../../nodes/batching/window.js';
import type { TimePorts } from '../../ports.js';

interface Held extends Pick<Windowed, 'bytes' | 'costWith'> {
  heldCost: number;
}

/**
 * Tells bulk callers when to pause, as a writable stream does. It counts the operations that wait for a window or for a node, and the calls
 * that wait for a key, a lock or the application's own code.
 *
 * Such calls may wait for the very code that awaits `drained()`, so they are excused after a while. That takes longer the more of them
 * wait, so a loop slows down to the pace at which they end.
 */
export class BackPressure {
  readonly #operationsMax: number;
  readonly #ports: TimePorts;
  #cost = 0;
  #waits = 0;
  /** The number of waits that count, which is at most `#waits`. */
  #newWaits = 0;
  #cancelExcuse: (() => void) | undefined;
  #drained: Promise<void> | undefined;
  #resolve: (() => void) | undefined;

  constructor({ operationsMax }: { readonly operationsMax: number }, ports: TimePorts) {
    this.#operationsMax = operationsMax;
    this.#ports = ports;
  }

  get needsDrain(): boolean {
    return Math.max(this.#cost, this.#newWaits) >= heldCostMax;
  }

  drained(): Promise<void> {
    if (!this.needsDrain) return Promise.resolve();
    return (this.#drained ??= new Promise((resolve) => (this.#resolve = resolve)));
  }

  hold(operation: Held): void {
    if (operation.heldCost > 0) return;
    operation.heldCost = operation.costWith(operation.bytes);
    this.#cost += operation.heldCost;
  }

  release(operation: Held): void {
    if (operation.heldCost === 0) return;
    this.#cost -= operation.heldCost;
    operation.heldCost = 0;
    this.#wakeIfDrained();
  }

  /** Notes that a call begins or ends a wait outside its operations. */
  countWait(change: 1 | -1): void {
    this.#waits += change;
    this.#setNewWaits(Math.max(0, this.#newWaits + change));
  }

  readonly excuseWaits = (): void => this.#setNewWaits(0);

  #setNewWaits(count: number): void {
    this.#newWaits = count;
    if (count >= heldCostMax) {
      const afterMs = Math.ceil(waitPressureMsMax * Math.min(1, this.#waits / this.#operationsMax));
      this.#cancelExcuse ??= this.#ports.timers.after(afterMs, this.excuseWaits);
      return;
    }
    this.#cancelExcuse?.();
    this.#cancelExcuse = undefined;
    this.#wakeIfDrained();
  }

  #wakeIfDrained(): void {
    if (this.needsDrain) return;
    this.#resolve?.();
    this.#drained = this.#resolve = undefined;
  }
}
