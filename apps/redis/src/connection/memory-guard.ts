import {
  heldBytesMax,
  rationBytes,
  unauthenticatedBytesMax,
  uncheckedBytesMax,
  unrationedBytesMax,
} from '../limits.js';
import { type HeldValues, SharedValues } from './shared-values.js';

interface Holder {
  /** The memory beside that of the shared values. */
  readonly ownBytes: number;
  readonly values: HeldValues;
  readonly isAuthenticated: boolean;
  /** Closes the connection, and releases its values. */
  destroy(): void;
}

/** Limits the memory of all connections together. Each has limits of its own, but thousands of them could still exhaust the memory. */
export class MemoryGuard {
  /** True while the connections hold half of their limit. Those whose commands may wait are then not read, so that none has to be closed. */
  isTight = false;
  readonly values = new SharedValues();
  readonly #connections: ReadonlySet<Holder>;
  /** These functions resume the connections whose large commands wait for the next ration, in the order of their arrival. */
  readonly #waiters = new Set<() => void>();
  #uncheckedBytes = 0;
  #rationLeftBytes = rationBytes;

  constructor(connections: ReadonlySet<Holder>) {
    this.#connections = connections;
  }

  noteGrowth(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes > uncheckedBytesMax) this.check();
  }

  /** Returns whether a command or a reply of this size needs a share of the ration. */
  isRationed(bytes: number): boolean {
    return this.isTight && bytes > unrationedBytesMax;
  }

  /** Takes bytes from the ration, unless it is used up. In that case `resume` is called at the next sweep. */
  takeRation(bytes: number, resume?: () => void): boolean {
    if (this.#rationLeftBytes <= 0) {
      if (resume !== undefined) this.#waiters.add(resume);
      return false;
    }
    this.#rationLeftBytes -= bytes;
    return true;
  }

  /** The ration is not renewed while commands wait for the cluster, because further ones would only pile up behind them. */
  sweep({ waitingCommands }: { readonly waitingCommands: number }): void {
    this.check();
    if (waitingCommands === 0) this.#rationLeftBytes = Math.min(0, this.#rationLeftBytes) + rationBytes;
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const resume of waiters) resume();
  }

  /**
   * Closes the largest connections until the total is within the limit. Large unauthenticated ones go first, so that many of them together
   * cannot displace an authenticated client.
   */
  check(): void {
    this.#uncheckedBytes = 0;
    let ownBytes = 0;
    for (const connection of this.#connections) ownBytes += connection.ownBytes;
    this.isTight = ownBytes + this.values.bytes > heldBytesMax / 2;
    const isWithinLimit = (): boolean => ownBytes + this.values.bytes <= heldBytesMax;
    if (isWithinLimit()) return;
    for (const connection of [...this.#connections].sort((a, b) => rankOf(b) - rankOf(a))) {
      ownBytes -= connection.ownBytes;
      connection.destroy();
      if (isWithinLimit()) return;
    }
  }
}

function rankOf({ ownBytes, values, isAuthenticated }: Holder): number {
  const bytes = ownBytes + values.bytes;
  return isAuthenticated || bytes < unauthenticatedBytesMax / 2 ? bytes : Number.MAX_SAFE_INTEGER;
}
