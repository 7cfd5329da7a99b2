import { isPubsubKey } from '@kv/cli-core/pubsub-keys';
import type { KeyValueEntry } from '@kv/client';
import { isKvError, KvError } from '@kv/errors';

import type { CommandContext } from '../command.js';

type Entry = KeyValueEntry<Uint8Array, Uint8Array>;

export interface ExportTerms {
  readonly prefix: Uint8Array | undefined;
  /** Makes the export fail if it cannot be of one moment. */
  readonly isConsistent: boolean;
  /** Is appended to the message of that failure. */
  readonly advice?: string;
}

/** A consistent export lets this many other exports go first before it gives up. */
const waitsMax = 12;

/** Reads the entries of one moment. If that fails, a scan continues after the last key, because both have the same order. */
export class ExportSource {
  /** After the last page, this is the export's moment, or the reason why it has none. */
  moment: Date | KvError | undefined;
  readonly #terms: ExportTerms;
  readonly #context: Pick<CommandContext<unknown>, 'client' | 'io' | 'signal'>;

  constructor(terms: ExportTerms, context: Pick<CommandContext<unknown>, 'client' | 'io' | 'signal'>) {
    this.#terms = terms;
    this.#context = context;
  }

  async *pages(): AsyncGenerator<readonly Entry[], void, undefined> {
    const { prefix, isConsistent, advice = '' } = this.#terms;
    const { client, signal } = this.#context;
    let after: Uint8Array | undefined;
    try {
      for await (const entries of this.#pagesOfMoment()) {
        after = entries.at(-1)?.key ?? after;
        yield entries.filter(({ key }) => !isPubsubKey(key));
      }
      return;
    } catch (error) {
      // A scan needs a valid token too.
      if (!isKvError(error) || error.code === 'unauthenticated') throw error;
      // A user who has lost some rights midway would scan in another order, and miss keys.
      if (error.code === 'permission-denied' && after !== undefined) throw error;
      if (isConsistent)
        throw new KvError(error.code, `cannot take a snapshot: ${error.message}${advice}`, {
          cause: error,
        });
      this.moment = error;
    }
    for await (const entry of client.scan({ prefix, after, signal }))
      if (!isPubsubKey(entry.key)) yield [entry];
  }

  async *#pagesOfMoment(): AsyncGenerator<readonly Entry[], void, undefined> {
    const { prefix, isConsistent } = this.#terms;
    const { client, io, signal } = this.#context;
    if (client.export === undefined) throw new KvError('unimplemented', 'the client can only scan');
    for (let waits = 0; ; waits += 1) {
      try {
        for await (const { momentMs, entries } of client.export({ prefix, signal })) {
          this.moment = new Date(momentMs);
          yield entries;
        }
        return;
      } catch (error) {
        const mayWait = isConsistent && this.moment === undefined && waits < waitsMax;
        if (!mayWait || !isKvError(error) || error.retryAfterMs === undefined) throw error;
        await io.sleep(error.retryAfterMs, signal);
      }
    }
  }
}
