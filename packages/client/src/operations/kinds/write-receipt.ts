/** The result of a plain write. These are classes and not literals, to avoid the pretenuring that `messages.ts` describes. */
import { decodeReplaced, type Previous, unknown } from '@kv/arguments';
import type { Version } from '@kv/hlc';
import { PreviousState } from '@kv/proto';

import type { AnyEncoding, Codec, Decoded } from '../../arguments/encoding.js';
import type { WriteResult } from './entry.js';

/** Up to this size, decoding a value costs less than putting that off. */
const eagerBytesMax = 1024;

export function receiptOf<V extends AnyEncoding>(
  version: Version,
  { previous, previousValue }: { readonly previous: PreviousState; readonly previousValue: Uint8Array },
  codec: Codec<V>,
): WriteResult<Decoded<V>> {
  if (previous === PreviousState.NONE) return new WriteReceipt<Decoded<V>>(version, undefined);
  if (previous !== PreviousState.VALUE) return new WriteReceipt<Decoded<V>>(version, unknown);
  if (previousValue.length <= eagerBytesMax)
    return new WriteReceipt(version, decodeReplaced(previousValue, codec));
  // A view of the received bytes would keep the whole message in memory.
  const bytes = Buffer.from(previousValue);
  return new LazyReceipt(version, () => decodeReplaced(bytes, codec));
}

class WriteReceipt<V> implements WriteResult<V> {
  constructor(
    readonly version: Version,
    readonly previous: Previous<V>,
  ) {}

  /**
   * This is a getter, so that programs which print or compare the result of a plain write see only its version and previous
   * value.
   */
  get applied(): true {
    return true;
  }
}

/** Few callers read `previous`, so a large one is parsed and checked at its first use. */
class LazyReceipt<V> implements WriteResult<V> {
  static readonly #property = {
    enumerable: true,
    get(this: LazyReceipt<unknown>) {
      if (this.#decode !== undefined) this.#previous = this.#decode();
      this.#decode = undefined;
      return this.#previous;
    },
  };
  declare readonly previous: Previous<V>;
  #decode: (() => Previous<V>) | undefined;
  #previous: Previous<V>;

  constructor(
    readonly version: Version,
    decode: () => Previous<V>,
  ) {
    this.#decode = decode;
    // Unlike a getter of the class, an own property is copied, compared and turned into JSON.
    Object.defineProperty(this, 'previous', LazyReceipt.#property);
  }

  get applied(): true {
    return true;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): WriteResult<V> {
    return new WriteReceipt(this.version, this.previous);
  }
}
