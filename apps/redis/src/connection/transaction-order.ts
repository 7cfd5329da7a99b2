import type { Waiter, Turn } from '../commands/turn.js';

/**
 * Orders the commands of a transaction on several keys, which all share one turn in the pipeline. This makes a delete wait for the earlier
 * commands of its transaction too.
 */
export class TransactionOrder {
  readonly #outer: Turn;
  readonly #positions: readonly number[];
  readonly #hasEnded: boolean[];
  /** The index of the first step that has not finished. */
  #first = 0;
  readonly #waiters = new Map<number, Set<Waiter>>();

  /** @param positions the position of each step, in ascending order */
  constructor(outer: Turn, positions: readonly number[]) {
    this.#outer = outer;
    this.#positions = positions;
    this.#hasEnded = positions.map(() => false);
  }

  turnOf(step: number): Turn {
    return new InnerTurn(this.#outer, this, this.#positions[step]!);
  }

  isFirst(position: number): boolean {
    return this.#positions[this.#first] === position;
  }

  wakeWhenFirst(position: number, waiter: Waiter): void {
    if (this.isFirst(position) && !this.#outer.isFirst) this.#outer.wakeWhenFirst(waiter);
    else this.#waiters.set(position, (this.#waiters.get(position) ?? new Set<Waiter>()).add(waiter));
  }

  end(step: number): void {
    this.#hasEnded[step] = true;
    while (this.#hasEnded[this.#first] === true) this.#first += 1;
    const position = this.#positions[this.#first] ?? -1;
    const waiters = this.#waiters.get(position) ?? [];
    this.#waiters.delete(position);
    for (const waiter of waiters) {
      if (this.#outer.isFirst) waiter.wake();
      else this.#outer.wakeWhenFirst(waiter);
    }
  }
}

class InnerTurn implements Turn {
  constructor(
    readonly outer: Turn,
    readonly order: TransactionOrder,
    readonly position: number,
  ) {}

  get pipeline(): Turn['pipeline'] {
    return this.outer.pipeline;
  }

  get isFirst(): boolean {
    return this.outer.isFirst && this.order.isFirst(this.position);
  }

  get deadlineMs(): number {
    return this.outer.deadlineMs;
  }

  get mayWait(): boolean {
    return this.outer.mayWait;
  }

  wakeWhenFirst(waiter: Waiter): void {
    this.order.wakeWhenFirst(this.position, waiter);
  }
}
