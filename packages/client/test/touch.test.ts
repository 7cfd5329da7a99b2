import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { answerLost, requestLost, twoClients } from './two-clients.js';

const unknownOperation = {
  fail: new KvError('invalid-argument', 'the operation asks for nothing this node knows', {
    outcome: 'not-applied',
    reason: 'unknown-operation',
  }),
};

/** Starts with a stored key `k`, and with a client that knows its nodes. */
async function start({ isAlone = false } = {}) {
  const clients = twoClients();
  const { cluster, client, settle } = clients;
  cluster.node('b:1').up = !isAlone;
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
    expect(sent('fence')).toMatchObject([{ touchId: sent('touch')[0]!['operationId'] as Buffer }]);
    expect(sent('fence')[0]).not.toHaveProperty('operationId');
  });

  it('that never arrived is sent again, above the bound of the first attempt', async () => {
    const { cluster, client, sent, settle } = await start();
    cluster.faults.touch.push(requestLost);
    expect(await settle(client.touch('k', { keepTtl: false }))).toBe(true);
    const [first, second] = sent('touch');
    expect(second!['stampAbove']).toBeGreaterThanOrEqual(first!['stampNotAfter'] as number);
  });
});

describe('a touch at a node of 0.15', () => {
  it('becomes a call of its own after one refusal, until the node has restarted', async () => {
    const { cluster, client, settle, batched } = await start({ isAlone: true });
    cluster.faults.touch.push(unknownOperation);
    const touch = async () => expect(await settle(client.touch('k', { keepTtl: false }))).toBe(true);
    await touch();
    await touch();
    expect(batched()).toBe(1);
    cluster.node('a:1').disconnect();
    await touch();
    expect(batched()).toBe(2);
  });

  it('ends unknown, and is not repeated, if no fence can tell what became of it', async () => {
    const { cluster, client, sent, settle } = await start();
    cluster.faults.touch.push(unknownOperation, answerLost);
    await expect(settle(client.touch('k', { keepTtl: false }))).rejects.toMatchObject({ outcome: 'unknown' });
    expect(sent('touch')).toHaveLength(2);
    expect(sent('fence')).toHaveLength(1);
  });
});
