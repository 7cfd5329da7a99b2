import { checkNoOptions, checkReadOptions, type NoOptions, rejectOptions } from '@kv/arguments';

import type { EngineStats } from '../engine/engine.js';
import { EmbeddedNamespace } from './embedded-namespace.js';
import type { AnyEncoding } from './encodings.js';
import type { KvStore } from './store.js';
import type { StoreParts } from './store-parts.js';

/** The namespace of all keys, with the methods that concern the whole store. */
export class EmbeddedStore<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding>
  extends EmbeddedNamespace<KeyEncoding, ValueEncoding>
  implements KvStore<KeyEncoding, ValueEncoding>
{
  readonly #parts: StoreParts<KeyEncoding, ValueEncoding>;

  constructor(parts: StoreParts<KeyEncoding, ValueEncoding>) {
    super(parts, '');
    this.#parts = parts;
  }

  async snapshot(...rest: NoOptions): Promise<void> {
    checkNoOptions(rest);
    this.#parts.appender.throwIfReadOnly();
    await this.#parts.engine.snapshot();
  }

  backup(directory: string, ...rest: NoOptions): Promise<void> {
    return rejectOptions(rest) ?? this.#parts.engine.backup(directory);
  }

  stats(...rest: NoOptions): EngineStats {
    checkReadOptions(rest);
    return this.#parts.engine.stats();
  }

  unref(...rest: NoOptions): this {
    checkNoOptions(rest);
    this.#parts.watches.unref();
    return this;
  }

  close(...rest: NoOptions): Promise<void> {
    const refusal = rejectOptions(rest);
    if (refusal !== undefined) return refusal;
    this.#parts.watches.close();
    this.#parts.transactions.close();
    // The engine's promise counts as handled, which would hide a failure that the caller ignores.
    return this.#parts.engine.close().then();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
