import { expect, it } from '@jest/globals';
import { firstView, memberNamed, withNewcomer } from '@kv/membership';

import { movedView } from './move.js';

const founded = firstView([{ id: 'a', address: 'a:1' }], { partitions: 16, replicationFactor: 3 });
const view = withNewcomer(founded, { id: 'b', address: 'b:1' });

it.each([
  ['an owner looks for a second process at its old address', 'a', ['a:1']],
  ['a newcomer sends nothing to the address that was only named for it', 'b', []],
])('when it moves, %s', async (_, id, expected) => {
  const called: string[] = [];
  const describeAt = (address: string) => Promise.resolve(void called.push(address));
  const moved = await movedView(
    { dataDirectory: 'data', advertise: 'x:1' },
    { view, id, clusterId: '' },
    { describeAt },
  );
  expect([memberNamed(moved, id)!.address, called]).toEqual(['x:1', expected]);
});
