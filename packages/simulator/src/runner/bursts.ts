import { hasUpdatesAlone, isUpdate, keyUseOf, type PlannedOperation } from '../plan/plan.js';

/** Whom a burst calls, and for what. */
export interface BurstCall {
  /** Operations of this kind only. */
  readonly only?: 'get' | 'put' | 'delete' | undefined;
  /** Applications give up every tenth operation while it is under way. */
  readonly givesUp?: boolean | undefined;
  /** Only clients that ask this node, by index, and those that may ask any. */
  readonly node?: number | undefined;
  /** Between two operations of a sequence, at most; default 4 ms. Operations are as many as the plan has, so haste ends soon. */
  readonly paceMs?: number | undefined;
}

/** A client's operations that follow each other. */
export interface Sequence {
  /** Index of the only node that its client asks; undefined = any. */
  readonly node: number | undefined;
  sleep(delayMs: number): Promise<void>;
}

const paceMsDefault = 4;
const givenUpEvery = 10;
const givenUpAfterMs = 2;

/**
 * Moments at which clients work all at once. A fault that lasts a tenth of a second finds most of them between two bursts; so
 * it may call them.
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

  /** A sequence's pause before its next operation: as long as it likes, unless it is called. */
  pause(sequence: Sequence, thinkMs: number): Promise<void> {
    // By the client's own timer: one that is paused does not come.
    const hurried = (): Promise<void> => sequence.sleep(thinkMs % (this.#call.paceMs ?? paceMsDefault));
    if (this.#calls(sequence)) return hurried();
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#sleeping.delete(sequence);
        void hurried().then(resolve);
      };
      this.#sleeping.set(sequence, wake);
      void sequence.sleep(thinkMs).then(() => {
        // Woken before, it may be in a later pause already.
        if (this.#sleeping.get(sequence) !== wake) return;
        this.#sleeping.delete(sequence);
        resolve();
      });
    });
  }

  /** The sequence's next operation, as the burst of now wants it. */
  shaped(sequence: Sequence, operation: PlannedOperation): PlannedOperation {
    if (!this.#calls(sequence)) return operation;
    const { only, givesUp = false } = this.#call;
    const kind = only === undefined ? operation.kind : kindInstead(operation, only);
    const isGivenUp = givesUp && operation.id % givenUpEvery === 0;
    return { ...operation, kind, abandonMs: isGivenUp ? givenUpAfterMs : operation.abandonMs };
  }

  #calls({ node }: Sequence): boolean {
    if (this.#time.nowMs >= this.#endMs) return false;
    return this.#call.node === undefined || node === undefined || node === this.#call.node;
  }
}

/** An update stays one where puts are wanted, and a key that only updates change gets no plain write. */
function kindInstead(
  { kind, key }: PlannedOperation,
  only: 'get' | 'put' | 'delete',
): PlannedOperation['kind'] {
  const use = keyUseOf(key);
  if (use === 'lock' || (only === 'put' && isUpdate(kind))) return kind;
  if (only === 'get' || !hasUpdatesAlone(key)) return only;
  return only === 'delete' && use === 'alone' ? 'delete-if-version' : kind;
}
