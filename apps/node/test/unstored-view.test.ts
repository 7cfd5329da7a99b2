/** A member whose disk is full, and that has no reserve, learns of a newer view. */
import { afterEach, expect, it } from '@jest/globals';

import {
  change,
  changeOnceReady,
  cluster,
  foundAt,
  grown,
  keys,
  settled,
  start,
} from './changing-cluster.js';
import { until } from './in-memory-cluster.js';

afterEach(() => cluster.stop());

it('a member that cannot store a view pauses between its tries, says why, and follows once there is room', async () => {
  await grown('b', 'c', 'd');
  const disk = cluster.disk('c');
  let opened = 0;
  const adopted = (): void => {
    opened += 1;
    // Trying without a pause would starve the timers of this test.
    if (opened > 100) disk.capacityBytes = Infinity;
  };
  await cluster.node('c').stop({ drainMs: 0 });
  await (await start('c', {}, { diskReserveBytesMax: 0, observer: { adopted } })).serving();
  await settled(['a', 'b', 'c', 'd'], 3);
  disk.capacityBytes = 0;
  await changeOnceReady('a', { add: { id: 'e', address: 'e:1', zone: '', weight: 1 } });

  const pausesMs = () =>
    cluster
      .logger('c')
      .entries.filter(({ message }) => message.includes('cannot store'))
      .map(({ fields }) => (fields as { pauseMs: number }).pauseMs);
  await until(() => pausesMs().length >= 3 || opened > 100);
  expect(pausesMs().slice(0, 3)).toEqual([100, 200, 400]);
  // Once at its start, and once for each try.
  expect(opened).toBe(1 + pausesMs().length);

  disk.capacityBytes = Infinity;
  await until(() => cluster.node('c').members().length === 5);
  expect(await foundAt('c')).toBe(keys.length);
}, 120_000);

it('a member with a full disk lets a newcomer in', async () => {
  await grown('b', 'c');
  await cluster.node('a').stop({ drainMs: 0 });
  await (await start('a', {}, { diskReserveBytesMax: 0 })).serving();
  await settled(['a', 'b', 'c'], 3);
  cluster.disk('a').capacityBytes = 0;

  await (await start('d', { join: 'a:1' })).serving();
  // The other members go on with the change, although only the full one knew that it was decided.
  await until(() => cluster.node('b').members()[3]?.role === 'joining');
  expect(cluster.logger('a').messages('warn')).toContainEqual(expect.stringContaining('cannot store'));
  await expect(change('a', { remove: ['c'] })).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('give its disk room'),
  });

  cluster.disk('a').capacityBytes = Infinity;
  await settled(['a', 'b', 'c', 'd'], 3);
}, 120_000);
