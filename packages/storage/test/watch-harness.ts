/** An embedded store on virtual time, and a reader of its watches. */
import { isKvError } from '@kv/errors';
import {
  createFaultyFileSystem,
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
} from '@kv/testing';

import { type AnyEncoding, open, type StoreOptions, type Watch, type WatchEvent } from '../src/index.js';
import { directory, epochMs } from './engine-harness.js';

export async function storeToWatch<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
  { path = directory, ...options }: StoreOptions<K, V> & { readonly path?: string } = {},
  disk = createMemoryFileSystem(),
) {
  const clock = createManualClock({ nowMs: epochMs });
  const timers = createManualTimers(clock);
  const fileSystem = createFaultyFileSystem(disk, [], { timers });
  const pass = (ms = 0): Promise<void> => timers.advanceAsync(ms);
  /** Lets turns pass, but no time, until the promise has settled. */
  const done = async <Result>(pending: Promise<Result>): Promise<Result> => {
    const state = { isSettled: false };
    void Promise.allSettled([pending]).then(() => (state.isSettled = true));
    for (let turns = 0; !state.isSettled; turns += 1) {
      if (turns === 1_000) throw new Error('the promise does not settle');
      await pass();
    }
    return pending;
  };
  const store = await done(open(path, { snapshotIntervalMs: 0, ...options }, { fileSystem, clock, timers }));
  return { store, disk, fileSystem, clock, timers, pass, done };
}

/** Reads as fast as events come. `taken` gives those since its last call as short texts, and last the error that ended the watch. */
export function reading<K, V>(watch: Watch<K, V>) {
  const events: WatchEvent<K, V>[] = [];
  const texts: string[] = [];
  void (async () => {
    for await (const event of watch) {
      events.push(event);
      texts.push(textOf(event));
    }
  })().then(
    () => texts.push('ended'),
    (error: unknown) => texts.push(`threw ${isKvError(error) ? error.code : (error as Error).message}`),
  );
  return { events, taken: () => texts.splice(0) };
}

function textOf(event: WatchEvent<unknown, unknown>): string {
  switch (event.type) {
    case 'put':
      return `${String(event.key)}=${event.error?.code ?? String(event.value)}`;
    case 'gone':
      return `gone ${String(event.key)}`;
    case 'stale':
      return `stale ${event.error.code}`;
    case 'synced':
      return 'synced';
  }
}
