import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';

/** The jsdom environment of jest lacks these globals. The packages are imported only after they are gone. */
const names = ['TextEncoder', 'TextDecoder', 'setImmediate', 'clearImmediate', 'structuredClone'];
const saved = Object.fromEntries(names.map((name) => [name, Reflect.get(globalThis, name) as unknown]));

beforeAll(() => {
  for (const name of names) Reflect.deleteProperty(globalThis, name);
});

afterAll(() => {
  Object.assign(globalThis, saved);
});

it('loads and runs a test cluster without the globals that jsdom lacks', async () => {
  const throwIfAborted = jest.spyOn(AbortSignal.prototype, 'throwIfAborted');
  const { testCluster } = await import('../src/index.js');
  const cluster = await testCluster({ nodes: 1, time: 'ticking' });
  try {
    await cluster.client().put('key', 'value');
    expect(await cluster.client().get('key')).toBe('value');
    for await (const event of cluster.client().watch({ key: 'key' })) {
      expect(event).toMatchObject({ value: 'value' });
      break;
    }
    // The signals of jest 29 lack this method.
    expect(throwIfAborted).not.toHaveBeenCalled();
  } finally {
    throwIfAborted.mockRestore();
    await cluster.stop();
  }
}, 60_000);
