import type { Collection, CollectionType } from './collections.js';
import { decode, encode, type TypeName } from './encoding.js';

type Origin<C extends Collection> =
  | { readonly stored: Uint8Array | undefined }
  | { readonly parent: Revision<C>; readonly change: (collection: C) => unknown };

/**
 * One state of a collection, which never changes. A thousand commands on one key need neither a thousand copies nor a thousand encodings:
 * a change takes the collection in memory away from its revision, and hands it to the next. A revision that is needed again, for example
 * after an aborted script, rebuilds its collection by repeating the changes that led to it.
 */
export class Revision<C extends Collection = Collection> {
  readonly #Type: CollectionType<C>;
  readonly #origin: Origin<C>;
  #collection: C | undefined;

  constructor(Type: CollectionType<C>, origin: Origin<C>) {
    this.#Type = Type;
    this.#origin = origin;
  }

  get type(): TypeName {
    return this.#Type.type;
  }

  get byteLength(): number {
    return this.collection.storedBytes;
  }

  /** The caller must not change the collection, nor use it after `edit`. @throws CommandError if the stored value is damaged */
  get collection(): C {
    return (this.#collection ??= this.#rebuild());
  }

  /** `change` must do the same whenever it gets the same collection. If it changes nothing, the result has this revision. */
  edit<Result>(change: (collection: C) => Result): {
    readonly result: Result;
    readonly revision: Revision<C>;
  } {
    const { collection } = this;
    const { edits } = collection;
    let result: Result;
    try {
      result = change(collection);
    } finally {
      if (collection.edits !== edits) this.#collection = undefined;
    }
    if (collection.edits === edits) return { result, revision: this };
    const revision = new Revision(this.#Type, { parent: this, change });
    revision.#collection = collection;
    return { result, revision };
  }

  encode(): Buffer {
    return encode(this.type, this.collection.items());
  }

  /** Hands the collection to an equal revision that rests on the result of `encode`, and so holds no earlier revision in memory. */
  storedAs(stored: Uint8Array): object {
    const revision = new Revision(this.#Type, { stored });
    revision.#collection = this.#collection;
    this.#collection = undefined;
    return revision;
  }

  #rebuild(): C {
    const changes = [];
    let origin = this.#origin;
    for (; 'parent' in origin; origin = origin.parent.#origin) changes.push(origin.change);
    const collection = new this.#Type();
    if (origin.stored !== undefined) collection.load(decode(origin.stored));
    for (const change of changes.reverse()) change(collection);
    return collection;
  }
}
