import { expect, it } from '@jest/globals';
import { ConsistencyLevel } from '@kv/proto';

import { twoClients } from './two-clients.js';

const { LINEARIZABLE, QUORUM } = ConsistencyLevel;

it.each([
  ['sets no level writes at LINEARIZABLE', {}, LINEARIZABLE],
  ['sets quorum writes at QUORUM', { consistency: 'quorum' }, QUORUM],
] as const)('a client that %s, also in clear, and reads at QUORUM', async (_, options, writeLevel) => {
  const { client, sent, settle } = twoClients(options);
  const levelsOf = (method: string) => sent(method).map(({ consistency }) => consistency);

  await settle(client.put('a', 'v'));
  await settle(client.putMany([['b', 'v']]));
  await settle(client.get('a'));
  await settle(client.keys()[Symbol.asyncIterator]().next());
  await settle(client.scan()[Symbol.asyncIterator]().next());
  await settle(client.delete('a'));
  await settle(client.deleteMany(['c']));
  expect(await settle(client.clear({ prefix: 'b' }))).toBe(1);

  expect(levelsOf('put')).toEqual([writeLevel, writeLevel]);
  expect(levelsOf('delete')).toEqual([writeLevel, writeLevel, writeLevel]);
  expect(['get', 'range', 'scan'].map(levelsOf)).toEqual([[QUORUM], [QUORUM, QUORUM], [QUORUM]]);
});
