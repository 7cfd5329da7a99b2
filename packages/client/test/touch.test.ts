import { describe, expect, it } from '@jest/globals';

import { answerLost, requestLost, twoClients } from './two-clients.js';

/** Starts with a stored key `k`, and with a client that knows its nodes. */
async function start() {
  const clients = twoClients();
  const { cluster, client, settle } = clients;
  cluster.stored.set('k', Buffer.from('v'));
  await settle(client.get('k'));
  cluster.messages.length = 0;
  const batched = () => cluster.messages.reduce((sum, { operations }) => sum + operations, 0);
  return { ...clients, batched };
}

describe('a touch', () => {
  it('shares its message with other touches', async () => {
    const { cluster, client, settle, batched } = await start();
    const found = await settle(
      Promise.all(['k', 'l', 'm', 'n', 'o', 'p'].map((key) => client.touch(key, { keepTtl: false }))),
    );
    expect(found).toEqual([true, false, false, false, false, false]);
    expect(batched()).toBe(6);
    expect(cluster.messages.length).toBeLessThan(6);
  });

  it('whose answer is lost gets its result from a fence, and is not sent again', async () => {
    const { cluster, client, sent, settle } = await start();
    cluster.faults.touch.push(answerLost);
    cluster.fenceAnswers.push({ version: { timestamp: cluster.serverTime(), node: 65_536 } });
    expect(await settle(client.touch('k', { keepTtl: false }))).toBe(true);
    expect(sent('touch')).toHaveLength(1);
    expect(sent('fence')).toMatchObject([{ operationId: sent('touch')[0]!['operationId'] as Buffer }]);
  });

  it('that never arrived is sent again, above the bound of the first attempt', async () => {
    const { cluster, client, sent, settle } = await start();
    cluster.faults.touch.push(requestLost);
    expect(await settle(client.touch('k', { keepTtl: false }))).toBe(true);
    const [first, second] = sent('touch');
    expect(second!['stampAbove']).toBeGreaterThanOrEqual(first!['stampNotAfter'] as number);
  });
});
