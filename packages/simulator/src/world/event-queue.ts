import type { SimulatedProcess } from './simulated-process.js';

/** Something that will happen at a moment of virtual time. */
export interface ScheduledEvent {
  readonly atMs: number;
  /** Breaks ties: among events at the same time, the one that was scheduled first runs first. */
  readonly order: number;
  /**
   * The process that owns the event. The event is dropped if it has ended, and delayed while it is paused.
   */
  readonly process: SimulatedProcess | undefined;
  /** The kind of event, which goes into the trace's hash. */
  readonly label: number;
  /** The callback is cleared when the event is cancelled or has run. */
  callback: (() => void) | undefined;
}

/** A binary heap of events, sorted by `atMs` and then by `order`. */
export class EventQueue {
  readonly #heap: ScheduledEvent[] = [];

  get size(): number {
    return this.#heap.length;
  }

  push(event: ScheduledEvent): void {
    const heap = this.#heap;
    let index = heap.length;
    heap.push(event);
    while (index > 0) {
      const parent = (index - 1) >>> 1;
      const above = heap[parent]!;
      if (!isBefore(event, above)) break;
      heap[index] = above;
      index = parent;
    }
    heap[index] = event;
  }

  pop(): ScheduledEvent | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child += 1;
      const below = heap[child]!;
      if (!isBefore(below, last)) break;
      heap[index] = below;
      index = child;
    }
    heap[index] = last;
    return first;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
