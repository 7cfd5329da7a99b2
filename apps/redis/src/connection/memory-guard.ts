import { heldBytesMax, uncheckedBytesMax, unauthenticatedBytesMax } from '../limits.js';

interface Holder {
  readonly heldBytes: number;
  readonly isAuthenticated: boolean;
  destroy(): void;
}

/** Limits the memory of all connections together. Each has limits of its own, but thousands of them could still exhaust the memory. */
export class MemoryGuard {
  /** True while the connections hold half of their limit. Those whose commands may wait are then not read, so that none has to be closed. */
  isTight = false;
  readonly #connections: ReadonlySet<Holder>;
  #uncheckedBytes = 0;

  constructor(connections: ReadonlySet<Holder>) {
    this.#connections = connections;
  }

  noteGrowth(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes > uncheckedBytesMax) this.check();
  }

  /**
   * Closes the largest connections until the total is within the limit. Large unauthenticated ones go first, so that many of them together
   * cannot displace an authenticated client.
   */
  check(): void {
    this.#uncheckedBytes = 0;
    let excess = -heldBytesMax;
    for (const { heldBytes } of this.#connections) excess += heldBytes;
    this.isTight = excess > -heldBytesMax / 2;
    if (excess <= 0) return;
    const rankOf = ({ heldBytes, isAuthenticated }: Holder): number =>
      isAuthenticated || heldBytes < unauthenticatedBytesMax / 2 ? heldBytes : Number.MAX_SAFE_INTEGER;
    for (const connection of [...this.#connections].sort((a, b) => rankOf(b) - rankOf(a))) {
      excess -= connection.heldBytes;
      connection.destroy();
      if (excess <= 0) return;
    }
  }
}
