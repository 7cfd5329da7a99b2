/** Finds the queues of a cluster, or of one of its namespaces. */
import { queueNames } from '@kv/queue';

import type { CommandContext } from '../command.js';
import type { CliClient } from '../io.js';

export interface NamespaceOptions {
  readonly namespace?: string;
}

type Context = CommandContext<NamespaceOptions>;
type Keys = ReturnType<NonNullable<CliClient['namespace']>>;

export const namespaceOption = [
  '--namespace <NAMES>',
  'the namespace of the queues, as in tenant:7',
] as const;

export function storeOf({ client, options }: Context): Keys {
  const root = client as unknown as Keys;
  if (options.namespace === undefined) return root;
  const [first, ...more] = options.namespace.replace(/:$/, '').split(':');
  return root.namespace(first!, ...more);
}

/** Returns the namespace that holds the keys of all queues. */
export function queueKeysOf(context: Context): Keys {
  return storeOf(context).namespace('queue');
}

export function namesOf(context: Context): AsyncIterable<string> {
  return queueNames(storeOf(context), { signal: context.signal });
}

/** A queue exists only through its keys, so one without jobs and workers cannot be told from a mistyped name. */
export async function hasKeys(context: Context, name: string): Promise<boolean> {
  const range = { prefix: `${name}:`, limit: 1, signal: context.signal };
  return (await Array.fromAsync(queueKeysOf(context).keys(range))).length > 0;
}
