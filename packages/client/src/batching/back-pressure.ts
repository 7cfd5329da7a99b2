import { heldCostMax } from '../limits.js';
import type { Windowed } from './window.js';

interface Held extends Pick<Windowed, 'bytes' | 'costWith'> {
  heldCost: number;
}

/** Counts the operations that wait for a window or for a node, and tells bulk callers when to pause, as a writable stream does. */
export class BackPressure {
  #cost = 0;
  #drained: Promise<void> | undefined;
  #resolve: (() => void) | undefined;

  get needsDrain(): boolean {
    return this.#cost >= heldCostMax;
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
    if (this.needsDrain) return;
    this.#resolve?.();
    this.#drained = this.#resolve = undefined;
  }
}
