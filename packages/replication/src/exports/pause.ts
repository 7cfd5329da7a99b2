import type { Replica } from '../messages/replica.js';
import type { Clock } from '../ports.js';

/** Holds back a member's answers while it pauses for an export (rule *Pause*). To everybody else that looks like a slow network. */
export class Pause {
  /** The number of pauses that have ended, and their total length. */
  readonly totals = { count: 0, durationMs: 0 };
  readonly #clock: Clock;
  #ended: Promise<void> | undefined;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  get isOn(): boolean {
    return this.#ended !== undefined;
  }

  /** Begins a pause, and returns a function that ends it. Calling that function again does nothing. */
  begin(): () => void {
    const beganAtMs = this.#clock.monotonicMs();
    const { promise: ended, resolve: release }: PromiseWithResolvers<void> = Promise.withResolvers();
    this.#ended = ended;
    return () => {
      if (this.#ended !== ended) return;
      this.#ended = undefined;
      this.totals.count += 1;
      this.totals.durationMs += this.#clock.monotonicMs() - beganAtMs;
      release();
    };
  }

  /** Delays the answer until the present pause has ended. Without a pause it returns the answer as it is. */
  hold<Answer>(answer: Answer): Answer | Promise<Awaited<Answer>> {
    const ended = this.#ended;
    return ended === undefined ? answer : Promise.resolve(answer).finally(() => ended);
  }
}

/**
 * Wraps a replica so that it works as usual during a pause, and answers afterwards. A request that began before the pause is not held,
 * because it has already stored or read its records, and the image has them.
 */
export function pausingReplica(replica: Replica, pause: Pick<Pause, 'hold'>): Replica {
  return {
    writeBatch: (batch) => pause.hold(replica.writeBatch(batch)),
    repairBatch: (batch) => pause.hold(replica.repairBatch(batch)),
    readBatch: (batch) => pause.hold(replica.readBatch(batch)),
    scanPartition: (operation) => pause.hold(replica.scanPartition(operation)),
    digest: (operation) => pause.hold(replica.digest(operation)),
    compare: (operation) => pause.hold(replica.compare(operation)),
    // A range is read over several turns, so a pause may begin meanwhile.
    readRange: async (operation) => pause.hold(await replica.readRange(operation)),
  };
}
