/** Money moves between two keys, or not at all: `npm start`, and in another terminal `node examples/transfer.mjs`. */
import { KvClient } from '@kv/client';

const keyOf = (name) => `account:${name}`;

/**
 * Moves the cents, and returns what the sender has left. The function runs again if another write comes in between, so it does
 * nothing but read and write with `tx`.
 *
 * @param store with `valueEncoding: 'json'`
 */
export async function transfer(store, { from, to, cents }) {
  if (from === to) throw new RangeError('a transfer needs two different accounts');
  if (!Number.isSafeInteger(cents) || cents <= 0) throw new RangeError('cents: a positive integer is needed');
  return store.transaction(async (tx) => {
    const [sender, receiver] = await Promise.all([accountOf(tx, from), accountOf(tx, to)]);
    if (sender.cents < cents) throw new Error(`${from} has only ${sender.cents} cents`);
    tx.put(keyOf(from), { ...sender, cents: sender.cents - cents });
    tx.put(keyOf(to), { ...receiver, cents: receiver.cents + cents });
    return sender.cents - cents;
  });
}

/** Sums the accounts as they were at one moment. Separate reads could count a transfer twice, or miss it. */
export function totalOf(store, names) {
  return store.transaction(async (tx) => {
    const accounts = await Promise.all(names.map((name) => accountOf(tx, name)));
    return accounts.reduce((sum, { cents }) => sum + cents, 0);
  });
}

async function accountOf(tx, name) {
  const account = await tx.get(keyOf(name));
  if (account === undefined) throw new Error(`${name} has no account`);
  return account;
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051', { valueEncoding: 'json' });
  await client.put(keyOf('ada'), { cents: 800 });
  await client.put(keyOf('bob'), { cents: 200 });
  const payment = { from: 'ada', to: 'bob', cents: 500 };
  console.log('ada has left:', await transfer(client, payment));
  await transfer(client, payment).catch((error) => console.log('the second transfer fails:', error.message));
  console.log('both together have:', await totalOf(client, ['ada', 'bob']));
  await client.close();
}
