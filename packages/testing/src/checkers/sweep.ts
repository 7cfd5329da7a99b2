import type { Operation } from './history.js';
import type { KeyHistory } from './key-history.js';

export interface SweepVisitor {
  ended(operation: Operation): void;
  began(operation: Operation): void;
}

/**
 * Visits the operations of a key in the order in which they began. Before each, it reports once
 * every operation that ended strictly earlier. So a checker can keep a running maximum instead
 * of comparing all pairs.
 */
export function sweep({ began, ended }: KeyHistory, visitor: SweepVisitor): void {
  let next = 0;
  for (const operation of began) {
    while (next < ended.length && ended[next]!.endedMs < operation.beganMs) {
      visitor.ended(ended[next]!);
      next += 1;
    }
    visitor.began(operation);
  }
}
