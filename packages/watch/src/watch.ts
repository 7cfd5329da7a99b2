import { listenToMany, nameCall, throwIfAborted, withCall } from '@kv/arguments';
import { toKvError } from '@kv/errors';

import type { StoredEvent, WatchEvent } from './events.js';

/** The events of one watch. It begins when the first event is asked for. Leaving its loop, or `return()`, frees everything. */
export interface Watch<K, V> extends AsyncIterableIterator<WatchEvent<K, V>, undefined> {
  /** Ends the watch at once, also while it waits for an event. */
  return(): Promise<IteratorReturnResult<undefined>>;
}

/** Functions that decode stored bytes. They throw if the bytes do not fit the encoding. */
export interface EventDecoders<K, V> {
  readonly key: (bytes: Uint8Array) => K;
  readonly value: (bytes: Uint8Array) => V;
  /** The prefix of the namespace, which `key` removes. Errors name it. */
  readonly prefix?: string | undefined;
}

/**
 * Turns a source of stored events into the `Watch` that an application iterates over.
 *
 * @param open Yields the events in groups. When its signal aborts, it must free what it holds, even while nobody reads, and
 * throw.
 */
export function watchOf<K, V>(
  open: (signal: AbortSignal) => AsyncIterable<Iterable<StoredEvent>>,
  decoders: EventDecoders<K, V>,
  signal: AbortSignal | undefined,
): Watch<K, V> {
  const end = new AbortController();
  const onAbort = (): void => end.abort(signal!.reason);
  let hasLeft = false;

  async function* run(): AsyncGenerator<WatchEvent<K, V>, undefined> {
    if (signal?.aborted === true) throw signal.reason;
    if (signal !== undefined) listenToMany(signal, onAbort);
    try {
      for await (const events of open(end.signal)) {
        for (const stored of events) {
          throwIfAborted(end.signal);
          const event = decodedEvent(stored, decoders);
          if (event !== undefined) yield event;
        }
      }
    } catch (error) {
      if (!hasLeft)
        throw withCall(error, { operation: 'watch', prefix: decoders.prefix, options: { signal } });
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
    return undefined;
  }

  const events = run();
  const watch: Watch<K, V> = {
    [Symbol.asyncIterator]: () => watch,
    next: () => events.next(),
    // The abort is needed because a generator's own `return` would wait for its next event.
    return: async () => {
      hasLeft = true;
      end.abort();
      await events.return(undefined);
      return { done: true, value: undefined };
    },
  };
  return watch;
}

/**
 * Decodes an event. One bad entry must not end a watch, or any writer could end the watches of all readers. So a value that does
 * not fit its encoding is reported as an error. A key that does not fit is left out, because the reader could not name it in any
 * other call either.
 *
 * @param operation names the method in the `error` of the event
 */
export function decodedEvent<K, V>(
  event: StoredEvent,
  decoders: EventDecoders<K, V>,
  operation = 'watch',
): WatchEvent<K, V> | undefined {
  if (event.type === 'stale')
    nameCall(event.error, { operation, prefix: decoders.prefix, options: undefined });
  if (event.type === 'synced' || event.type === 'stale') return event;
  let key: K;
  try {
    key = decoders.key(event.key);
  } catch {
    return undefined;
  }
  if (event.type === 'gone') return { type: 'gone', key };
  const { version, expiresAtMs } = event;
  try {
    return { type: 'put', key, value: decoders.value(event.value), version, expiresAtMs };
  } catch (thrown) {
    const error = toKvError(thrown);
    nameCall(error, { operation, key, prefix: decoders.prefix, options: undefined });
    return { type: 'put', key, value: undefined, version, expiresAtMs, error };
  }
}
