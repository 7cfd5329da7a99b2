import { expect, it } from '@jest/globals';

import { open } from './open.js';

it.each([[/^tmp:/], [[]], [new Set(['tmp:1'])], [new Map()], [new Date(0)], [Promise.resolve({})]])(
  'a store refuses %p as a range or as options, and deletes nothing',
  async (given) => {
    const store = await open(':memory:');
    await store.put('order:1', 'paid');
    await expect(store.clear(given as never)).rejects.toThrow(TypeError);
    await expect(store.put('order:1', 'open', given as never)).rejects.toThrow(TypeError);
    expect(() => store.keys(given as never)).toThrow(TypeError);
    expect([...store.entries()]).toEqual([['order:1', 'paid']]);
    await store.close();
  },
);

it.each(['prefix', 'gt', 'gte', 'lt', 'lte'])('a store names the option %s if it is null', async (name) => {
  const store = await open(':memory:');
  await expect(store.clear({ [name]: null })).rejects.toThrow(new RegExp(`^${name}: .* not null`));
  await store.close();
});
