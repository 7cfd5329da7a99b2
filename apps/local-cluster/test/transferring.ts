import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { isPassing } from './passing-failure.js';

export interface Transfers {
  acknowledged: number;
  /** The errors of the transactions that may have been applied. */
  readonly unknown: Error[];
  readonly notApplied: Error[];
  /** Resolves once every worker has made another transfer. */
  progress(): Promise<void>;
}

const accountCount = 12;
const openingBalance = 1_000;

/**
 * Every client moves money between accounts, twice at a time, until `work` is done. The accounts must have the same sum in every
 * transaction that reads them all. A transfer also counts itself in a key of its worker, which shows one that is lost or applied twice.
 */
export async function transferDuring(
  clients: readonly KvClient[],
  prefix: string,
  work: (transfers: Transfers) => Promise<void>,
): Promise<Transfers> {
  const accounts = range(accountCount).map((index) => `${prefix}/account/${index}`);
  const workers = [...clients, ...clients].map((client, index) => {
    return { client, counter: `${prefix}/transfers/${index}`, acknowledged: 0, unknown: 0 };
  });
  const load = { isOver: false };
  const transfers: Transfers = {
    acknowledged: 0,
    unknown: [],
    notApplied: [],
    progress: () => {
      const before = workers.map(({ acknowledged }) => acknowledged);
      return eventually('every worker has made a transfer', () =>
        workers.every(({ acknowledged }, index) => load.isOver || acknowledged > before[index]!),
      );
    },
  };
  const expectSum = async (): Promise<void> => {
    const balances = await clients[0]!.transaction((tx) => Promise.all(accounts.map((key) => tx.get(key))));
    expect(balances.reduce((sum, balance) => sum + Number(balance), 0)).toBe(accountCount * openingBalance);
  };
  const keepTransferring = async (worker: (typeof workers)[number], index: number): Promise<void> => {
    for (let round = 0; !load.isOver; round += 1) {
      const from = (index + round) % accountCount;
      const to = (from + 1 + (round % (accountCount - 1))) % accountCount;
      try {
        await addAll(worker.client, { [accounts[from]!]: -7, [accounts[to]!]: 7, [worker.counter]: 1 });
        worker.acknowledged += 1;
        transfers.acknowledged += 1;
      } catch (error) {
        if (!isPassing(error)) throw error;
        if (error.outcome !== 'not-applied') worker.unknown += 1;
        (error.outcome === 'not-applied' ? transfers.notApplied : transfers.unknown).push(error);
      }
    }
  };
  const keepSumming = async (): Promise<void> => {
    while (!load.isOver) {
      await expectSum().catch((error: unknown) => {
        if (!isPassing(error)) throw error;
      });
    }
  };

  await addAll(clients[0]!, Object.fromEntries(accounts.map((key) => [key, openingBalance])));
  const running = [work(transfers), keepSumming(), ...workers.map(keepTransferring)];
  await Promise.all(running.map((each) => each.finally(() => (load.isOver = true))));

  await expectSum();
  for (const { client, counter, acknowledged, unknown } of workers) {
    const counted = Number(await client.get(counter));
    expect(counted).toBeGreaterThanOrEqual(Math.max(acknowledged, 1));
    expect(counted).toBeLessThanOrEqual(acknowledged + unknown);
  }
  return transfers;
}

/** The records of a backup must have the sum of the accounts, and count the transfers that were acknowledged before it began. */
export function expectOneMomentOfTransfers(
  records: readonly { readonly key: string; readonly value: string }[],
  acknowledgedBefore: number,
): void {
  const sumOf = (part: string): number =>
    records.filter(({ key }) => key.includes(part)).reduce((sum, { value }) => sum + Number(value), 0);
  expect(sumOf('/account/')).toBe(accountCount * openingBalance);
  expect(sumOf('/transfers/')).toBeGreaterThanOrEqual(acknowledgedBefore);
}

function addAll(client: KvClient, amounts: Record<string, number>): Promise<unknown> {
  return client.transaction((tx) =>
    Promise.all(
      Object.entries(amounts).map(async ([key, amount]) =>
        tx.put(key, String(Number((await tx.get(key)) ?? 0) + amount)),
      ),
    ),
  );
}
