import { checkedSignal, checkNames, isClient, textOf } from '@kv/arguments';
import { hasCode } from '@kv/errors';

import type { QueueStore, Table } from './stored/tables.js';

const optionNames = new Set(['signal']);

const keyOfQueue = /^([^:]+):(?:job|lane|id|dead|worker|live):/;

/** Yields the names of the queues that have jobs, ids, workers or a pause. It reads one short range for each. */
export async function* queueNames(
  store: QueueStore,
  options: { readonly signal?: AbortSignal | undefined } = {},
): AsyncGenerator<string, void, undefined> {
  const signal = checkedSignal(checkNames(options, optionNames).signal);
  const queues = store.namespace('queue').typed() as Table<unknown>;
  // An embedded store takes no signal.
  const range = signal === undefined || !isClient(store) ? {} : { signal };
  let name: string | undefined;
  do {
    // The semicolon follows the colon, so this bound lies behind all keys of the last queue.
    const keys = queues.keys({ gte: name === undefined ? '' : `${name};`, ...range });
    const isFirst: boolean = name === undefined;
    name = await firstNameIn(keys).catch((error: unknown) => {
      // A user who may read only some queues is refused the range behind the last of them.
      if (isFirst || !hasCode(error, 'permission-denied')) throw error;
      return undefined;
    });
    if (name !== undefined) yield name;
  } while (name !== undefined);
}

async function firstNameIn(keys: ReturnType<Table<unknown>['keys']>): Promise<string | undefined> {
  for await (const key of keys) {
    const name = keyOfQueue.exec(textOf(key))?.[1];
    if (name !== undefined) return name;
  }
  return undefined;
}
