/**
 * The long values in replies that clients have not read yet. All readers of a popular value hold one buffer, which counts once against the
 * memory of all connections.
 */
import { copiedBytesMax, referenceBytes } from '../limits.js';
import { bulk, isArray, type Reply } from '../resp/reply.js';

interface Holding {
  /** It is cleared after its last holder. The discarded tables of a `Map` would otherwise keep it alive until a full garbage collection. */
  value: Uint8Array | undefined;
  holders: number;
}

/** The values that all connections of a gateway hold. */
export class SharedValues {
  bytes = 0;
  readonly #holdings = new WeakMap<Uint8Array, Holding>();
  /** Each read from the cluster brings a new buffer. This finds the one that earlier readers of the same value still hold. */
  readonly #latestByLength = new Map<number, Holding>();

  /** Returns a buffer with this content, if possible one that is already held. */
  intern(value: Uint8Array): Uint8Array {
    if (this.#holdings.has(value)) return value;
    const held = this.#latestByLength.get(value.length)?.value;
    if (held !== undefined && Buffer.compare(held, value) === 0) return held;
    // A view would keep its whole buffer in memory until the client reads.
    return value.length < value.buffer.byteLength ? new Uint8Array(value) : value;
  }

  holdingOf(value: Uint8Array): Holding | undefined {
    return this.#holdings.get(value);
  }

  add(value: Uint8Array): Holding {
    const holding = { value, holders: 0 };
    this.bytes += value.length;
    this.#holdings.set(value, holding);
    this.#latestByLength.set(value.length, holding);
    return holding;
  }

  removeHolder(holding: Holding): void {
    if (--holding.holders > 0) return;
    const value = holding.value!;
    holding.value = undefined;
    this.bytes -= value.length;
    this.#holdings.delete(value);
    if (this.#latestByLength.get(value.length) === holding) this.#latestByLength.delete(value.length);
  }
}

/** The references of one connection to shared values. */
export class HeldValues {
  /** The size of the values, each counted once. */
  bytes = 0;
  /** The memory of the references themselves. */
  ownBytes = 0;
  readonly #references = new Map<Holding, number>();
  readonly #shared: SharedValues;

  constructor(shared: SharedValues) {
    this.#shared = shared;
  }

  /** Returns whether any connection holds this buffer. */
  isShared(value: Uint8Array): boolean {
    return this.#shared.holdingOf(value) !== undefined;
  }

  /** Returns an equal reply, whose long values are the buffers to hold for them. */
  intern(reply: Uint8Array): Uint8Array;
  intern(reply: Reply): Reply;
  intern(reply: Reply): Reply {
    if (typeof reply === 'string' && reply.length > copiedBytesMax) return this.#shared.intern(bulk(reply));
    if (typeof reply !== 'object' || reply === null) return reply;
    if (ArrayBuffer.isView(reply)) return reply.length > copiedBytesMax ? this.#shared.intern(reply) : reply;
    if (isArray(reply)) return reply.map((each) => this.intern(each));
    return 'map' in reply ? { map: reply.map.map(([field, value]) => [field, this.intern(value)]) } : reply;
  }

  retain(value: Uint8Array): void {
    const holding = this.#shared.holdingOf(value) ?? this.#shared.add(value);
    const count = this.#references.get(holding) ?? 0;
    this.#references.set(holding, count + 1);
    this.ownBytes += referenceBytes;
    if (count > 0) return;
    holding.holders += 1;
    this.bytes += value.length;
  }

  /** Does nothing if `releaseAll` has come first. */
  release(value: Uint8Array): void {
    const holding = this.#shared.holdingOf(value);
    if (holding === undefined || !this.#references.has(holding)) return;
    const count = this.#references.get(holding)! - 1;
    this.#references.set(holding, count);
    this.ownBytes -= referenceBytes;
    if (count > 0) return;
    this.#references.delete(holding);
    this.#shared.removeHolder(holding);
    this.bytes -= value.length;
  }

  releaseAll(): void {
    for (const holding of this.#references.keys()) this.#shared.removeHolder(holding);
    this.#references.clear();
    this.bytes = 0;
    this.ownBytes = 0;
  }
}

/** Returns the long buffers of a value, an array, a map or a message. */
export function longValuesIn(reply: Reply, found: Uint8Array[] = []): Uint8Array[] {
  if (typeof reply !== 'object' || reply === null) return found;
  if (ArrayBuffer.isView(reply)) {
    if (reply.length > copiedBytesMax) found.push(reply);
  } else if (isArray(reply)) for (const each of reply) longValuesIn(each, found);
  else if ('map' in reply) longValuesIn(reply.map, found);
  else if ('pushes' in reply) longValuesIn(reply.pushes, found);
  return found;
}
