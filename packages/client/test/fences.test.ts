/** What the client makes of the answers to its fences (protocol rules *Tracing* and *Commit fences*). */
import { describe, expect, it } from '@jest/globals';
import { PreviousState } from '@kv/proto';

import { unknown, type Version } from '../src/index.js';
import { answerLost, refused, requestLost, twoClients } from './two-clients.js';

const version = { timestamp: 7, node: 1 } as Version;

describe('an update whose answer was lost', () => {
  it('returns the sum that its fence reports', async () => {
    const { cluster, client, sent, settle } = twoClients();
    cluster.faults.increment.push(answerLost);
    cluster.fenceAnswers.push({ version, sum: '41' });
    expect(await settle(client.increment('n'))).toBe(41);
    expect(sent('increment')).toHaveLength(1);
  });

  it('reports from its fence whether it has replaced a value', async () => {
    const { cluster, client, settle } = twoClients();
    cluster.isContended = true;
    cluster.faults.putIf.push(answerLost, answerLost);
    cluster.faults.set.push(answerLost, answerLost);
    const states = [PreviousState.NONE, PreviousState.UNKNOWN, PreviousState.UNKNOWN, PreviousState.NONE];
    cluster.fenceAnswers.push(...states.map((previous) => ({ version, previous })));
    const results = [
      await settle(client.put('k', 'v', { ifAbsent: true })),
      await settle(client.put('k', 'w', { ifVersion: version })),
      await settle(client.delete('k', { consistency: 'linearizable' })),
      await settle(client.delete('k', { consistency: 'linearizable' })),
    ];
    expect(results).toMatchObject(
      [undefined, unknown, unknown, undefined].map((previous) => ({ version, previous })),
    );
  });
});

describe('a commit whose answer was lost', () => {
  const writes = ['a', 'b'].map((key) => ({ type: 'put', key, value: 'v' }) as const);

  function lose(answers: object[], faults: (typeof refused)[] = []) {
    const { cluster, client, sent, settle } = twoClients();
    cluster.faults.commit.push(requestLost);
    cluster.faults.fence.push(...faults);
    cluster.fenceAnswers.push(...answers);
    return { result: settle(client.commit({ writes })), sent };
  }

  it('returns the version of each key, and repeats only a fence that has failed', async () => {
    const other = { timestamp: 8, node: 2 };
    const { result, sent } = lose([{ version }, { version: other }], [refused]);
    expect(await result).toEqual({ applied: true, versions: [other, version] });
    expect(sent('fence').map(({ key }) => String(key))).toEqual(['a', 'b', 'a']);
  });

  it('returns the sum that the fence of each increment reports', async () => {
    const { cluster, client, settle } = twoClients();
    cluster.faults.commit.push(requestLost);
    cluster.fenceAnswers.push({ version }, { version }, { version, sum: '41' });
    const result = await settle(client.commit({ writes: [...writes, { type: 'increment', key: 'n' }] }));
    expect(result).toMatchObject({ applied: true, sums: [41n] });
  });

  it('is sent again if one fence reports not-applied, and no other reports a version', async () => {
    const { result, sent } = lose([{ reason: 'overwritten' }, { notApplied: true }]);
    expect(await result).toMatchObject({ applied: true });
    expect(sent('commit')).toHaveLength(2);
  });

  it.each([
    [[{ notApplied: true }, { version }], 'contradict'],
    [[{ version }, { reason: 'overwritten' }], 'the outcome is unknown: overwritten'],
    [[{}, {}], 'no reason'],
  ])('stays unknown after %j, and says why', async (answers, why) => {
    const { result, sent } = lose(answers);
    await expect(result).rejects.toMatchObject({ outcome: 'unknown', message: expect.stringContaining(why) });
    expect(sent('commit')).toHaveLength(1);
  });
});
