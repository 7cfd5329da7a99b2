/** Checks the options of `watch` and `mirror`, and applies the client's encodings. */
import { checkedSignal, checkNames, nameCall } from '@kv/arguments';
import {
  checkedSelector,
  checkedWatch,
  type EventDecoders,
  type KeyEncoders,
  nameOf,
  type Watch,
  type WatchedKeys,
  watchOf,
  type WatchOptions,
} from '@kv/watch';

import { keyBytes, prefixBytes } from '../../arguments/bounded-bytes.js';
import { checkedWhole } from '../../arguments/checks.js';
import {
  type AnyEncoding,
  type Codec,
  type Decoded,
  type Encodable,
  withoutPrefix,
} from '../../arguments/encoding.js';
import { mirrorOptionNames } from '../../arguments/option-names.js';
import { mirrorBytesMaxDefault, mirrorTimeoutMsDefault } from '../../limits.js';
import { checkedTimeoutMs, type MirrorOptions, type ResolvedOptions } from '../../options.js';
import type { TimePorts } from '../../ports.js';
import { type Mirror, openMirror } from './mirror.js';
import type { ResumingWatches } from './resuming-watches.js';

export class EncodedWatches<K extends AnyEncoding, V extends AnyEncoding> {
  readonly #watches: ResumingWatches;
  readonly #ports: TimePorts;
  readonly #encoders: KeyEncoders<Encodable<K>>;
  readonly #decoders: EventDecoders<Decoded<K>, Decoded<V>>;
  readonly #keys: Codec<K>;

  constructor(
    { keys, values }: Pick<ResolvedOptions<K, V>, 'keys' | 'values'>,
    watches: ResumingWatches,
    ports: TimePorts,
  ) {
    this.#watches = watches;
    this.#ports = ports;
    this.#encoders = { key: (key) => keyBytes(keys, key), prefix: (prefix) => prefixBytes(keys, prefix) };
    this.#decoders = {
      key: (bytes) => keys.decode(bytes, 'key'),
      value: (bytes) => values.decode(bytes, 'value'),
      prefix: keys.prefixText,
    };
    this.#keys = keys;
  }

  watch(options: WatchOptions<Encodable<K>>): Watch<Decoded<K>, Decoded<V>> {
    const checked = checkedWatch(options, this.#encoders);
    return watchOf((signal) => this.#watches.follow(checked, signal), this.#decoders, checked.signal);
  }

  async mirror(options: MirrorOptions<K>): Promise<Mirror<Decoded<V>, Decoded<K>>> {
    const { bytesMax = mirrorBytesMaxDefault, timeoutMs = mirrorTimeoutMsDefault } = checkNames(
      options,
      mirrorOptionNames,
    );
    const keys =
      'prefix' in options || 'key' in options ? (options as WatchedKeys<Encodable<K>>) : { prefix: '' };
    const selector = checkedSelector(keys, this.#encoders);
    checkedWhole(bytesMax, { name: 'bytesMax', min: 1, max: Number.MAX_SAFE_INTEGER });
    // A listing is taken whole, or the keys of interrupted listings would pile up in the mirror.
    const watched = { selector, known: [], listingBytesMax: bytesMax, needsFreshMarks: true };
    const areKeysText = this.#keys.isText;
    // A text key is its own name in the map, so that a lookup encodes nothing.
    const nameOfStored = areKeysText
      ? (key: Uint8Array) => withoutPrefix(this.#keys, key).toString()
      : nameOf;
    return openMirror(
      (signal) => this.#watches.follow(watched, signal),
      {
        bytesMax,
        timeoutMs: checkedTimeoutMs(timeoutMs),
        signal: checkedSignal(options.signal),
        decoders: this.#decoders,
        nameOfKey: (key) =>
          areKeysText && typeof key === 'string' ? key : nameOfStored(this.#mirroredKey(key as Encodable<K>)),
        nameOfStored,
      },
      this.#ports,
    );
  }

  #mirroredKey(key: Encodable<K>): Uint8Array {
    try {
      return this.#encoders.key(key);
    } catch (error) {
      nameCall(error, { operation: 'mirror', key, prefix: this.#keys.prefixText, options: undefined });
      throw error;
    }
  }
}
