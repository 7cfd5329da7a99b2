import { heldBytesMax, uncheckedBytesMax, unauthenticatedBytesMax } from '../limits.js';

interface Holder {
  readonly heldBytes: number;
  readonly isAuthenticated: boolean;
  destroy(): void;
}

/** Each connection keeps within its own limits, but thousands of them together could exhaust the memory. */
export class MemoryGuard {
  readonly #connections: ReadonlySet<Holder>;
  #uncheckedBytes = 0;

  constructor(connections: ReadonlySet<Holder>) {
    this.#connections = connections;
  }

  noteGrowth(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes > uncheckedBytesMax) this.check();
  }

  /** Closes the connections that hold most. Unauthenticated ones that hold much go first, so that a crowd of them cannot push out a user. */
  check(): void {
    this.#uncheckedBytes = 0;
    let excess = -heldBytesMax;
    for (const { heldBytes } of this.#connections) excess += heldBytes;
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
