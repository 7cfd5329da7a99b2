/** Moves 1 between two of the first accounts, whose values are JSON. Returns how often the function has run. */
export async function transfer(store, count) {
  const [from, to] = twoAccounts(count);
  let attempts = 0;
  await store.transaction(async (tx) => {
    attempts += 1;
    const balances = await Promise.all([tx.get(from), tx.get(to)]);
    tx.put(from, balances[0] - 1);
    tx.put(to, balances[1] + 1);
  });
  return attempts;
}

export function twoAccounts(count) {
  const from = Math.floor(Math.random() * count);
  const to = (from + 1 + Math.floor(Math.random() * (count - 1))) % count;
  return [`account:${from}`, `account:${to}`];
}
