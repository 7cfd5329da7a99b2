/** Shows what compiles with typed clients and typed stores, and what must not. `npm run typecheck` checks this file, and nothing runs it. */
import {
  type AnyEncoding,
  type Decoded,
  deleteKey,
  type KvClient,
  type Mirror,
  type Namespace,
  type Transaction,
  type TypedClient,
  type TypedTransaction,
  type unknown,
} from '@kv/client';
import type {
  KvStore,
  Namespace as StoreNamespace,
  Transaction as StoreTransaction,
  TypedStore,
} from '@kv/storage';
import { type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';

interface Cart {
  items: string[];
  state: 'open' | 'paid';
}

/** `is<T>()(value)` compiles only if the value has exactly the type `T`, which also rules out `any`. */
declare function is<Expected>(): <Actual>(
  value: Actual,
  ...proof: 0 extends 1 & Actual ? [never] : [Actual, Expected] extends [Expected, Actual] ? [] : [never]
) => void;

declare const cart: Cart;

export async function readsAndWritesOfClient(client: KvClient): Promise<void> {
  const carts = client.typed<Cart>();
  is<Cart | undefined>()(await carts.get('a'));
  is<Cart | undefined>()((await carts.getEntry('a'))?.value);
  is<(Cart | undefined)[]>()(await carts.getMany(['a']));
  is<Cart | undefined | typeof unknown>()((await carts.put('a', cart)).previous);
  const claim = await carts.put('a', cart, { ifAbsent: true });
  if (!claim.applied) is<Cart>()(claim.current.value);
  const entry = (await carts.getEntry('a'))!;
  const swap = await carts.put('a', cart, { ifVersion: entry.version });
  // @ts-expect-error The key may have been deleted.
  if (!swap.applied) is<Cart>()(swap.current.value);
  for await (const entry of carts.entries()) is<[string, Cart]>()(entry);
  for await (const { value } of carts.scan()) is<Cart>()(value);
  for await (const event of carts.watch({ prefix: '' }))
    if (event.type === 'put' && event.error === undefined) is<Cart>()(event.value);
  is<Cart | undefined>()((await carts.mirror({ prefix: '' })).get('a'));

  // @ts-expect-error A field is missing.
  await carts.put('a', { items: [] });
  // @ts-expect-error The value has another type.
  await carts.putMany([['a', 'text']]);
  is<number>()(await carts.clear({ prefix: 'cart:' }));
}

export async function atomicReads(client: KvClient, store: KvStore, omitValues: boolean): Promise<void> {
  const keys = new Set(['a']);
  is<string>()((await client.getAtomic(keys))[0]!.value);
  is<Cart>()((await client.typed<Cart>().getAtomic(keys, { timeoutMs: 1 }))[0]!.value);
  is<string | undefined>()((await client.namespace('tenant').getAtomic(keys, { omitValues }))[0]!.value);
  is<string>()(store.getAtomic(keys, { omitValues: false })[0]!.value);
  is<Cart>()(store.typed<Cart>().getAtomic(keys)[0]!.value);
  is<Cart | undefined>()(store.typed<Cart>().getAtomic(keys, { omitValues: [true] })[0]!.value);
}

export async function callsWithoutOptions(client: KvClient, store: KvStore): Promise<void> {
  process.once('SIGTERM', client.unref.bind(client));
  // @ts-expect-error Each put has its own expiry.
  await store.typed<Cart>().batch([], { ttlMs: 1 });
  // @ts-expect-error Closing does not wait.
  await client.close({ timeoutMs: 1 });
}

export async function updatesOfClient(client: KvClient): Promise<void> {
  const carts = client.typed<Cart>();
  is<Cart>()(await carts.update('a', (old = cart) => ({ ...old, state: 'paid' })));
  is<Cart>()(await carts.update('a', async () => ({ items: [await Promise.resolve('tea')], state: 'open' })));
  is<Cart | undefined>()(await carts.update('a', (old) => (old ? { ...old, state: 'paid' } : deleteKey)));
  is<Cart | undefined>()(
    await carts.update('a', async (old) => ((await carts.has('b')) ? (old ?? cart) : deleteKey)),
  );
  await carts.update('a', () => deleteKey);
  is<number>()(await client.typed<number>().update('a', (count = 0) => count + 1));
  await client.typed<Cart | null>().update('a', () => null);

  // @ts-expect-error The function changes its argument, and returns nothing.
  await carts.update('a', (old = cart) => {
    old.items.push('tea');
  });
  // @ts-expect-error The same holds for an asynchronous function.
  await carts.update('a', async (old = cart) => {
    old.items.push(await Promise.resolve('tea'));
  });
  // @ts-expect-error One branch returns nothing.
  await carts.update('a', (old) => {
    if (old === undefined) return cart;
    old.items.push('tea');
    return undefined;
  });
  // @ts-expect-error `push` returns a number.
  await carts.update('a', (old = cart) => old.items.push('tea'));
  // @ts-expect-error Even unknown values need a result.
  await client.typed().update('a', () => undefined);
  // @ts-expect-error `null` is a value, and is not of this type.
  await carts.update('a', () => null);
}

export async function transactions(client: KvClient<'utf8', 'binary'>): Promise<void> {
  const [carts, totals] = [client.typed<Cart>(), client.typed<number>()];
  await client.transaction(async (tx) => {
    is<Cart | undefined>()(await carts.in(tx).get('a'));
    is<Uint8Array | undefined>()(await tx.get('a'));
    // @ts-expect-error The value has another type.
    totals.in(tx).put('b', cart);
  });
  is<number | undefined>()(await carts.transaction((tx) => totals.in(tx).get('b')));
}

export async function namespaces(
  client: KvClient<'utf8', 'binary'>,
  id?: string,
): Promise<Namespace<'utf8', 'binary'>> {
  const tenant = client.namespace('tenant', 7);
  is<Namespace<'utf8', 'binary'>>()(tenant.namespace('project'));
  is<TypedClient<Cart>>()(tenant.typed<Cart>());
  is<Uint8Array | undefined>()(await tenant.typed<Cart>().transaction((tx) => tenant.in(tx).get('a')));

  // @ts-expect-error The id may be missing.
  client.namespace('tenant', id);
  // @ts-expect-error Only the client owns the connections.
  await Promise.resolve(tenant.close);
  return client;
}

export async function namespacesOfStore(store: KvStore): Promise<StoreNamespace> {
  const tenant = store.namespace('tenant', 7);
  is<StoreNamespace>()(tenant.namespace('project'));
  is<TypedStore<Cart>>()(tenant.typed<Cart>());
  is<string | undefined>()(await tenant.typed<Cart>().transaction((tx) => tenant.in(tx).get('a')));

  // @ts-expect-error Only the store owns the files.
  await Promise.resolve(tenant.close);
  return store;
}

export async function clientOrStore(either: KvClient | KvStore): Promise<void> {
  for (const keys of [either, either.namespace('tenant', 7).namespace('project')]) {
    is<string>()(keys.prefix);
    await keys.put('a', 'b');
    is<string | undefined>()(await keys.get('a'));
    is<Cart | undefined>()(await keys.typed<Cart>().get('a'));
    is<string>()((await keys.getAtomic(['a']))[0]!.value);
    is<string | undefined>()(await keys.transaction((tx) => keys.in(tx).get('a')));
  }
}

export async function schemas(client: KvClient): Promise<void> {
  is<{ n: number } | undefined>()(await client.typed(v.object({ n: v.number() })).get('a'));
  is<{ n: number } | undefined>()(await client.typed(type({ n: 'number' })).get('a'));

  const counts = client.typed(z.object({ n: z.number().default(0) }));
  await counts.put('a', {});
  is<{ n: number }>()(await counts.update('a', (old) => ({ n: (old?.n ?? 0) + 1 })));

  const lengths = client.typed(z.string().transform((text) => text.length));
  is<number | undefined>()(await lengths.get('a'));
  // @ts-expect-error A write takes the schema's input, and not its output.
  await lengths.update('a', (length = 0) => length);
  // @ts-expect-error This object is no schema.
  client.typed({ parse: () => cart });
}

export async function embeddedStore(store: KvStore): Promise<void> {
  const carts = store.typed<Cart>();
  is<Cart | undefined>()(carts.get('a'));
  is<[string, Cart][]>()([...carts.entries()]);
  is<Cart>()(await carts.update('a', (old = cart) => ({ ...old, state: 'paid' })));
  is<Cart | undefined>()(await carts.update('a', (old) => old ?? deleteKey));
  is<Cart | undefined>()(await store.transaction((tx) => carts.in(tx).get('a')));
  is<number | undefined>()(store.typed(z.number()).get('a'));

  // @ts-expect-error The function changes its argument, and returns nothing.
  await carts.update('a', (old = cart) => {
    old.items.push('tea');
  });
  // @ts-expect-error The value has another type.
  await carts.batch([{ type: 'put', key: 'a', value: 1 }]);
}

export async function untypedUpdates(client: KvClient, store: KvStore): Promise<void> {
  is<string>()(await client.update('a', (old = '') => old));
  await client.update('a', () => deleteKey);
  is<string | undefined>()(await client.update('a', (old) => old ?? deleteKey));
  is<string | undefined>()(await client.update('a', async () => ((await client.has('b')) ? '' : deleteKey)));
  is<string>()(await store.update('a', (old = '') => old));
  await store.update('a', () => deleteKey);
  is<string | undefined>()(await store.update('a', (old) => old ?? deleteKey));
}

export async function mirrors(client: KvClient): Promise<[Mirror, Mirror<Cart>]> {
  const tenant = client.namespace('tenant', 7);
  return [await tenant.mirror(), await tenant.typed<Cart>().mirror({ bytesMax: 1_000 })];
}

export async function namedMirrors(client: KvClient, binary: KvClient<'binary'>): Promise<void> {
  const carts: Mirror<Cart> = await client.typed<Cart>().mirror();
  is<Cart | undefined>()(carts.get('a'));
  is<Cart | undefined>()(carts.get(Buffer.from('a')));
  const byBytes: Mirror<string, Uint8Array> = await binary.mirror();
  is<string | undefined>()(byBytes.get('a'));
  // @ts-expect-error A key is no number.
  carts.get(1);
}

export async function helpersOfTransactions(client: KvClient, store: KvStore): Promise<void> {
  const read = (tx: Transaction) => client.typed<number>().in(tx).get('total');
  is<number | undefined>()(await client.typed<Cart>().transaction(read));
  is<number | undefined>()(await client.transaction(read));
  await store.typed<Cart>().transaction((tx: StoreTransaction) => tx.delete('a'));
  await client.typed<Cart>().transaction((tx: TypedTransaction<Cart>) => read(tx));
  // @ts-expect-error This helper asks for bytes.
  await client.typed<Cart>().transaction((tx: Transaction<'utf8', 'binary'>) => tx.delete('a'));
}

export async function helperKeepsItsTypes(tx: Transaction, stored: StoreTransaction): Promise<void> {
  const [text, entry, all] = [
    await tx.get('a'),
    await stored.getEntry('a'),
    // oxlint-disable-next-line typescript/unbound-method -- The methods of a transaction need no this.
    await Promise.all(['a'].map(tx.get)),
  ];
  is<string | undefined>()(text);
  is<string | undefined>()(entry?.value);
  is<(string | undefined)[]>()(all);
  tx.put('a', 'text', { ttlMs: 1 });
  // @ts-expect-error A number is no text.
  tx.put('a', 1);
  // @ts-expect-error A number is no text.
  stored.put('a', 1);
}

export async function helperOfAnyEncoding<V extends AnyEncoding>(
  client: KvClient<'utf8', V>,
): Promise<Decoded<V> | undefined> {
  const read = (tx: Transaction<'utf8', V>): Promise<Decoded<V> | undefined> => tx.get('a');
  return client.transaction(read);
}

export async function claimsOfStore(store: KvStore): Promise<void> {
  const text = await store.put('a', 'b', { ifAbsent: true });
  if (!text.applied) is<string>()(text.current.value);
  const typed = await store.typed<Cart>().put('a', cart, { ifAbsent: true });
  if (!typed.applied) is<Cart>()(typed.current.value);
}

export async function genericHelper<Value>(values: TypedClient<Value>, value: Value): Promise<Value> {
  await values.put('a', value);
  return (await values.get('a')) ?? value;
}

/** An application's own `Transaction`, such as a mock, needs no further member. */
export const mock = (tx: Transaction): Transaction => ({
  get: (key) => tx.get(key),
  getEntry: (key) => tx.getEntry(key),
  has: (key) => tx.has(key),
  put: () => undefined,
  delete: () => undefined,
  increment: () => undefined,
});
