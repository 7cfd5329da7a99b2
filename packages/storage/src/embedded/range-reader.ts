import type { ScanOptions } from '../memory/key-order/key-range.js';
import type { KeyView } from '../memory/key-order/key-view.js';
import { integer } from '../options.js';
import type { Clock, Timers } from '../ports.js';
import type { RecordView } from '../record/record.js';
import { checkRange, type RangeOptions } from './call-options.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import type { StoreCodecs } from './store-codecs.js';
import { createEntries, type Entries } from './store-entries.js';

export interface RangeReaderParts<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  readonly codecs: StoreCodecs<KeyEncoding, ValueEncoding>;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Opens the frozen state that an iteration reads. It is called when the iteration begins. */
  readonly open: (scan: ScanOptions) => KeyView;
}

/** Iterates over ranges of a store or a view. */
export class RangeReader<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  readonly #parts: RangeReaderParts<KeyEncoding, ValueEncoding>;

  constructor(parts: RangeReaderParts<KeyEncoding, ValueEncoding>) {
    this.#parts = parts;
  }

  entries(
    range: RangeOptions<EncodableBy<KeyEncoding>> = {},
  ): Entries<[key: DecodedBy<KeyEncoding>, value: DecodedBy<ValueEncoding>]> {
    const { codecs } = this.#parts;
    return this.#each('entries', range, ({ key, value }) => [
      codecs.decodeKey(key),
      codecs.decodeValue(value),
    ]);
  }

  keys(range: RangeOptions<EncodableBy<KeyEncoding>> = {}): Entries<DecodedBy<KeyEncoding>> {
    return this.#each('keys', range, ({ key }) => this.#parts.codecs.decodeKey(key));
  }

  values(range: RangeOptions<EncodableBy<KeyEncoding>> = {}): Entries<DecodedBy<ValueEncoding>> {
    return this.#each('values', range, ({ value }) => this.#parts.codecs.decodeValue(value));
  }

  /** Yields copies of the encoded keys. */
  storedKeys(range: RangeOptions<EncodableBy<KeyEncoding>>): Entries<Uint8Array> {
    return this.#each('clear', range, ({ key }) => new Uint8Array(key));
  }

  #each<Item>(
    operation: string,
    range: RangeOptions<EncodableBy<KeyEncoding>>,
    item: (record: RecordView) => Item,
  ): Entries<Item> {
    const { codecs, open, clock, timers } = this.#parts;
    return codecs.naming(operation, () => {
      const { limit } = checkRange(range);
      const scan = this.#scanOf(range);
      return createEntries({
        open: () => codecs.naming(operation, () => open(scan)),
        item: (record) => {
          try {
            return item(record);
          } catch (error) {
            throw codecs.named(error, operation, codecs.keyForError(record.key));
          }
        },
        limit:
          limit === undefined || limit === Infinity
            ? Infinity
            : integer('limit', limit, { min: 0, max: Number.MAX_SAFE_INTEGER }),
        clock,
        timers,
      });
    });
  }

  #scanOf({ prefix, gt, gte, lt, lte, reverse }: RangeOptions<EncodableBy<KeyEncoding>>): ScanOptions {
    const { codecs } = this.#parts;
    return {
      prefix:
        codecs.encodeBound(prefix, 'prefix') ?? (codecs.prefix === '' ? undefined : codecs.encodePrefix('')),
      after: codecs.encodeBound(gt, 'gt'),
      from: codecs.encodeBound(gte, 'gte'),
      before: codecs.encodeBound(lt, 'lt'),
      through: codecs.encodeBound(lte, 'lte'),
      reverse,
    };
  }
}
