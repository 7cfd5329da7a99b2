/**
 * The long values in replies that clients have not read yet. All readers of a popular value hold one buffer, which counts once against the
 * memory of all connections.
 */
import { copiedBytesMax, referenceBytes } from '../limits.js';
import { bulk, isArray, type Reply } from '../resp/reply.js';

/** The values that all connections of a gateway hold. */
export class SharedValues {
  bytes = 0;
  readonly #holders = new Map<Uint8Array, number>();
  /** Each read from the cluster brings a new buffer. This finds the one that earlier readers of the same value still hold. */
  readonly #latestByLength = new Map<number, Uint8Array>();

  /** Returns a buffer with this content, if possible one that is already held. */
  intern(value: Uint8Array): Uint8Array {
    if (this.#holders.has(value)) return value;
    const held = this.#latestByLength.get(value.length);
    if (held !== undefined && Buffer.compare(held, value) === 0) return held;
    // A view would keep its whole buffer in memory until the client reads.
    return value.length < value.buffer.byteLength ? new Uint8Array(value) : value;
  }

  holdersOf(value: Uint8Array): number {
    return this.#holders.get(value) ?? 0;
  }

  addHolder(value: Uint8Array): void {
    if (changeCount(this.#holders, value, 1) > 1) return;
    this.bytes += value.length;
    this.#latestByLength.set(value.length, value);
  }

  removeHolder(value: Uint8Array): void {
    if (changeCount(this.#holders, value, -1) > 0) return;
    this.bytes -= value.length;
    if (this.#latestByLength.get(value.length) === value) this.#latestByLength.delete(value.length);
  }
}

/** The references of one connection to shared values. */
export class HeldValues {
  /** The memory of the references themselves. */
  ownBytes = 0;
  readonly #references = new Map<Uint8Array, number>();
  readonly #shared: SharedValues;

  constructor(shared: SharedValues) {
    this.#shared = shared;
  }

  /** This connection's part of the memory, if each value is divided among its holders. */
  get shareBytes(): number {
    let bytes = 0;
    for (const value of this.#references.keys()) bytes += value.length / this.#shared.holdersOf(value);
    return bytes;
  }

  has(value: Uint8Array): boolean {
    return this.#references.has(value);
  }

  /** If the reply is one long value, this returns the buffer to hold for it. Any other reply is returned as it is. */
  intern<Given extends Reply>(reply: Given): Given | Uint8Array {
    if (typeof reply === 'string' && reply.length > copiedBytesMax) return this.#shared.intern(bulk(reply));
    return isLongValue(reply) ? this.#shared.intern(reply) : reply;
  }

  /** Returns the size of those values that some connection holds already. */
  knownBytesOf(values: readonly Uint8Array[]): number {
    return values.reduce((sum, value) => sum + (this.#shared.holdersOf(value) > 0 ? value.length : 0), 0);
  }

  retain(value: Uint8Array): void {
    this.ownBytes += referenceBytes;
    if (changeCount(this.#references, value, 1) === 1) this.#shared.addHolder(value);
  }

  /** Does nothing if `releaseAll` has come first. */
  release(value: Uint8Array): void {
    if (!this.has(value)) return;
    this.ownBytes -= referenceBytes;
    if (changeCount(this.#references, value, -1) === 0) this.#shared.removeHolder(value);
  }

  releaseAll(): void {
    for (const value of this.#references.keys()) this.#shared.removeHolder(value);
    this.#references.clear();
    this.ownBytes = 0;
  }
}

/** Returns the long buffers of a value, an array or a message. */
export function longValuesIn(reply: Reply, found: Uint8Array[] = []): Uint8Array[] {
  if (typeof reply !== 'object' || reply === null) return found;
  if (isLongValue(reply)) found.push(reply);
  else if (isArray(reply)) for (const each of reply) longValuesIn(each, found);
  else if ('pushes' in reply) longValuesIn(reply.pushes, found);
  return found;
}

function isLongValue(reply: Reply): reply is Uint8Array {
  return ArrayBuffer.isView(reply) && reply.length > copiedBytesMax;
}

function changeCount(counts: Map<Uint8Array, number>, value: Uint8Array, change: 1 | -1): number {
  const count = (counts.get(value) ?? 0) + change;
  if (count === 0) counts.delete(value);
  else counts.set(value, count);
  return count;
}
