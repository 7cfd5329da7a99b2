/**
 * Paces the ballots of a transaction by the bytes that they write again (rule *Prepare*). A prepare copies the old value into the
 * intent, and an abort copies it back, so a request of a few kilobytes could otherwise fill the links and the logs for seconds.
 *
 * Each transaction has a lane of its own, so that a large or stuck one holds up no other.
 */
import { commitBytesAtOnce, commitStepsAtOnce } from '../../limits.js';
import type { QueuedUpdate } from './queued-update.js';

interface Lane {
  bytesInFlight: number;
  readonly waiting: (() => void)[];
}

/** Smaller records need no pacing, because a commit has only `commitStepsAtOnce` steps in flight. */
export function isPaced(recordBytes: number): boolean {
  return recordBytes * commitStepsAtOnce > commitBytesAtOnce;
}

export class RewritePacer {
  readonly #lanes = new Map<string, Lane>();

  /**
   * Resolves when the batch may send its ballot, with the function that ends its turn. Returns undefined if the record is small, or if
   * the batch has no step of a transaction.
   */
  turnOf(batch: readonly QueuedUpdate[], recordBytes: number): Promise<() => void> | undefined {
    if (!isPaced(recordBytes)) return undefined;
    const step = batch.map(({ request }) => request.update).find((update) => 'id' in update);
    if (step === undefined) return undefined;
    const name = `${step.id.timestamp}@${step.id.node}`;
    const lane = this.#lanes.get(name) ?? { bytesInFlight: 0, waiting: [] };
    this.#lanes.set(name, lane);
    const endTurn = (): void => {
      lane.bytesInFlight -= recordBytes;
      this.#advance(name, lane);
    };
    return new Promise((resolve) => {
      lane.waiting.push(() => {
        lane.bytesInFlight += recordBytes;
        resolve(endTurn);
      });
      this.#advance(name, lane);
    });
  }

  #advance(name: string, lane: Lane): void {
    while (lane.bytesInFlight < commitBytesAtOnce && lane.waiting.length > 0) lane.waiting.shift()!();
    if (lane.bytesInFlight === 0) this.#lanes.delete(name);
  }
}
