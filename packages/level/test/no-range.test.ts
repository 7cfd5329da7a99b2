import { describe, expect, it } from '@jest/globals';

import { KvLevel } from '../src/index.js';

/** A sublevel has the same methods. */
type Database = Pick<KvLevel, 'put' | 'clear' | 'iterator' | 'keys'>;

describe.each<[string, () => Database]>([
  ['a database', () => new KvLevel(':memory:')],
  [
    'a sublevel of a sublevel',
    () => new KvLevel(':memory:').sublevel('a').sublevel('b') as unknown as Database,
  ],
])('%s', (_name, create) => {
  it.each([[/^tmp:/], [[]], ['tmp:'], [Promise.resolve({})]])('refuses %p as a range', async (given) => {
    const database = create();
    await database.put('order:1', 'paid');
    await expect(database.clear(given as never)).rejects.toThrow(TypeError);
    expect(() => database.iterator(given as never)).toThrow(TypeError);
    expect(await database.keys().all()).toEqual(['order:1']);
  });

  it('does not clear everything for a prefix, or for a bound that is inherited', async () => {
    const database = create();
    for (const key of ['order:1', 'tmp:1']) await database.put(key, 'v');
    await expect(database.clear({ prefix: 'tmp:' } as never)).rejects.toThrow('give gte and lt');
    await database.clear(Object.create({ gte: 'tmp:' }) as object);
    expect(await database.keys().all()).toEqual(['order:1']);
  });
});
