/** Transactions whose effects show in any copy of the keys whether it holds a part of one. */
import type { KvClient } from '@kv/client';
import type { SeededRandom } from '@kv/testing';

import { ledgerPrefix } from '../plan/plan.js';

export const tokens = [0, 1, 2];

const accounts = 12;

/** Moves an amount between two accounts, so all balances always add up to 0. */
export function transfer(client: KvClient, random: SeededRandom): Promise<void> {
  const from = random.below(accounts);
  const to = (from + 1 + random.below(accounts - 1)) % accounts;
  const cents = 1 + random.below(1_000);
  const keys = [from, to].map((account) => `${ledgerPrefix}account:${account}`) as [string, string];
  return client.transaction(async (tx) => {
    const [paying, paid] = await Promise.all(keys.map((key) => tx.get(key)));
    tx.put(keys[0], String(Number(paying ?? 0) - cents));
    tx.put(keys[1], String(Number(paid ?? 0) + cents));
  });
}

/** Moves a token to a new key. Most of these keys live so briefly that a watch never reports them. */
export function moveToken(client: KvClient, token: number): Promise<void> {
  return client.transaction(async (tx) => {
    const place = Number((await tx.get(placeKeyOf(token))) ?? 0);
    tx.delete(tokenPrefixOf(token) + String(place));
    tx.put(tokenPrefixOf(token) + String(place + 1), 'token');
    tx.put(placeKeyOf(token), String(place + 1));
  });
}

/** Returns how the copy shows a part of a transaction, or undefined if it has all of them whole. */
export function tearOf(copy: ReadonlyMap<string, string>): string | undefined {
  const keysUnder = (prefix: string): string[] => [...copy.keys()].filter((key) => key.startsWith(prefix));
  const total = keysUnder(`${ledgerPrefix}account:`).reduce((sum, key) => sum + Number(copy.get(key)), 0);
  if (total !== 0) return `the balances add up to ${total}`;
  for (const token of tokens) {
    const place = copy.get(placeKeyOf(token));
    const expected = place === undefined ? '' : tokenPrefixOf(token) + place;
    const found = keysUnder(tokenPrefixOf(token)).join();
    if (found !== expected) return `token ${token} is at [${found}], and not at [${expected}]`;
  }
  return undefined;
}

function placeKeyOf(token: number): string {
  return `${ledgerPrefix}place:${token}`;
}

function tokenPrefixOf(token: number): string {
  return `${ledgerPrefix}token:${token}:`;
}
