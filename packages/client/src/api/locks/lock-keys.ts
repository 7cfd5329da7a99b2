/**
 * The keys of one lock. All begin with its name, so a permission or a namespace that covers the name covers them too.
 *
 *     NAME                               permit 0
 *     NAME~lock/held/permit/N            each further permit
 *     NAME~lock/held/label/TOKEN/LABEL   the label of a holder
 *     NAME~lock/wait/ARRIVED_AT-ID       the place of a waiter
 */
import type { Timestamp } from '@kv/hlc';
import type { KeySelector } from '@kv/watch';

import type { AnyEncoding, Codec } from '../../arguments/encoding.js';
import { keyBytesMax } from '../../limits.js';
import { lockKeyMark } from '../../operations/kinds/lock-entry.js';

const arrivedAtDigits = String(Number.MAX_SAFE_INTEGER).length;

export class LockKeys {
  readonly name: Buffer;
  readonly #codec: Codec<AnyEncoding>;
  #hasQueue: boolean | undefined;

  constructor(name: Buffer, codec: Codec<AnyEncoding>) {
    this.name = name;
    this.#codec = codec;
  }

  /** The prefix of the places. */
  get queue(): Buffer {
    return this.#below('wait/');
  }

  /** Whether places may be stored. This allows for their longest key, and for the bound of a range that ends after it. */
  get hasQueue(): boolean {
    return (this.#hasQueue ??= this.allows(this.place(0, '0'.repeat(15))));
  }

  place(arrivedAt: number, id: string): Buffer {
    return this.#below(`wait/${String(arrivedAt).padStart(arrivedAtDigits, '0')}-${id}`);
  }

  arrivedAtOf(place: Buffer): Timestamp {
    return Number.parseInt(place.toString('latin1', this.queue.length)) as Timestamp;
  }

  /** Permit 0 is the name itself, so callers with one permit and with several count each other. */
  permit(index: number): Buffer {
    return index === 0 ? this.name : this.#below(`held/permit/${index}`);
  }

  /** Returns the number of a permit's key, or NaN for any other key. */
  indexOf(key: Buffer): number {
    const index = Number.parseInt(key.toString('latin1', this.#below('held/permit/').length)) || 0;
    return key.equals(this.permit(index)) ? index : NaN;
  }

  label(token: number, label: string): Buffer {
    return this.#below(`held/label/${token}/${label}`);
  }

  /** Returns what the key of a label says, or undefined for any other key. */
  labelOf(key: Buffer): { readonly token: number; readonly label: string } | undefined {
    const [, token, label] =
      /^label\/(\d+)\/(.*)$/s.exec(key.toString('utf8', this.#below('held/').length)) ?? [];
    return label === undefined ? undefined : { token: Number(token), label };
  }

  /** Returns what to watch for this many permits. */
  permitSelectors(permits: number): KeySelector[] {
    return this.#selectors(permits > 1 ? this.#below('held/permit/') : undefined);
  }

  /** Returns what to watch for all permits and labels. */
  holderSelectors(): KeySelector[] {
    const held = this.#below('held/');
    return this.#selectors(held.length <= keyBytesMax ? held : undefined);
  }

  /** Returns whether such a key may be stored. Its length is limited, and it must be a key in the client's encoding. */
  allows(key: Buffer): boolean {
    try {
      return (
        key.length <= keyBytesMax && key.equals(this.#codec.encode(this.#codec.decode(key, 'key'), 'key'))
      );
    } catch {
      return false;
    }
  }

  #selectors(prefix: Buffer | undefined): KeySelector[] {
    const name = { bytes: this.name, isPrefix: false };
    return prefix === undefined ? [name] : [name, { bytes: prefix, isPrefix: true }];
  }

  #below(path: string): Buffer {
    return Buffer.concat([this.name, Buffer.from(lockKeyMark + path)]);
  }
}
