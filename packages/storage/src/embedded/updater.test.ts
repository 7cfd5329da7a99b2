import { getEventListeners } from 'node:events';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { KvError } from '@kv/errors';

import { open } from './open.js';
import type { KvStore } from './store.js';

describe('the signal of an embedded update', () => {
  let store: KvStore;
  beforeEach(async () => {
    store = await open(':memory:');
  });
  afterEach(() => store.close());

  it('ends the wait for a function, whose late result is not stored', async () => {
    const controller = new AbortController();
    const slow = Promise.withResolvers<string>();
    const update = store.update('key', () => slow.promise, { signal: controller.signal });
    const reason = new KvError('unavailable', 'the lock was lost');
    controller.abort(reason);
    await expect(update).rejects.toBe(reason);
    expect(reason.operation).toBeUndefined();
    slow.resolve('late');
    expect(await store.update('key', (text = 'absent') => text)).toBe('absent');
  });

  it('ends the wait for a turn, and later calls still wait for the earlier one', async () => {
    const controller = new AbortController();
    const slow = Promise.withResolvers<string>();
    const first = store.update('key', () => slow.promise);
    const second = store.update('key', () => 'second', { signal: controller.signal });
    const append = jest.fn((text?: string) => `${text},third`);
    const third = store.update('key', append);
    controller.abort();
    await expect(second).rejects.toBe(controller.signal.reason);
    expect(append).not.toHaveBeenCalled();
    slow.resolve('first');
    expect(await Promise.all([first, third])).toEqual(['first', 'first,third']);
  });

  it('keeps no listener after the call', async () => {
    const { signal } = new AbortController();
    await Promise.all([1, 2].map(() => store.update('key', () => Promise.resolve('value'), { signal })));
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });
});
