import {
  hasUpdatesAlone,
  isOfTransactions,
  isUpdate,
  keyUseOf,
  type PlannedOperation,
} from '../plan/plan.js';

/** Selects the clients and operations of a burst. */
export interface BurstCall {
  /** Turns the burst's operations into this kind, where their keys allow it. */
  readonly only?: 'get' | 'put' | 'delete' | undefined;
  /** Makes applications abort every tenth operation while it is in flight. */
  readonly givesUp?: boolean | undefined;
  /** Limits the burst to clients that are bound to the node with this index, or to no node. */
  readonly node?: number | undefined;
  /**
   * The longest pause between two operations of a sequence. The default is 4 ms. The plan has a fixed number
   * of operations, so a fast pace soon uses them up.
   */
  readonly paceMs?: number | undefined;
}

/** A series of operations that one client runs one after the other. */
export interface Sequence {
  /** The index of the only node that the client contacts, or undefined if it may contact any. */
  readonly node: number | undefined;
  sleep(delayMs: number): Promise<void>;
}

const paceMsDefault = 4;
const givenUpEvery = 10;
const givenUpAfterMs = 2;

/**
 * Makes all clients work at once for a while. A fault that lasts a tenth of a second would find most clients
 * idle, so it can call for a burst.
 */
export class Bursts {
  readonly #time: { readonly nowMs: number };
  readonly #sleeping = new Map<Sequence, () => void>();
  #endMs = 0;
  #call: BurstCall = {};

  constructor(time: { readonly nowMs: number }) {
    this.#time = time;
  }

  call(forMs: number, call: BurstCall = {}): void {
    this.#endMs = this.#time.nowMs + forMs;
    this.#call = call;
    for (const [sequence, wake] of [...this.#sleeping]) if (this.#calls(sequence)) wake();
  }

  /** Waits for `thinkMs` before a sequence's next operation, unless a burst cuts the pause short. */
  pause(sequence: Sequence, thinkMs: number): Promise<void> {
    // This uses the client's own timer, so a paused client does not join the burst.
    const hurried = (): Promise<void> => sequence.sleep(thinkMs % (this.#call.paceMs ?? paceMsDefault));
    if (this.#calls(sequence)) return hurried();
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#sleeping.delete(sequence);
        void hurried().then(resolve);
      };
      this.#sleeping.set(sequence, wake);
      void sequence.sleep(thinkMs).then(() => {
        // If the sequence was woken early, it may already be in a later pause.
        if (this.#sleeping.get(sequence) !== wake) return;
        this.#sleeping.delete(sequence);
        resolve();
      });
    });
  }

  /** Adapts a sequence's next operation to the current burst, if there is one. */
  shaped(sequence: Sequence, operation: PlannedOperation): PlannedOperation {
    if (!this.#calls(sequence)) return operation;
    const { only, givesUp = false } = this.#call;
    const kind = only === undefined ? operation.kind : kindInstead(operation, only);
    const isGivenUp = givesUp && operation.id % givenUpEvery === 0;
    // A read at ONE may have become a write, and a write at ONE has no place in the order of transactions.
    const isOrdered = kind !== 'get' && isOfTransactions(operation.key);
    const level = isOrdered && operation.level === 'one' ? 'quorum' : operation.level;
    return { ...operation, kind, level, abandonMs: isGivenUp ? givenUpAfterMs : operation.abandonMs };
  }

  #calls({ node }: Sequence): boolean {
    if (this.#time.nowMs >= this.#endMs) return false;
    return this.#call.node === undefined || node === undefined || node === this.#call.node;
  }
}

/** An update stays an update in a burst of puts, and a key that only updates change gets no plain write. */
function kindInstead(
  { kind, key }: PlannedOperation,
  only: 'get' | 'put' | 'delete',
): PlannedOperation['kind'] {
  const use = keyUseOf(key);
  if (use === 'lock' || (only === 'put' && isUpdate(kind))) return kind;
  if (only === 'get' || !hasUpdatesAlone(key)) return only;
  return only === 'delete' && use === 'alone' ? 'delete-if-version' : kind;
}
