import { describe, expect, it } from '@jest/globals';

import { open } from './open.js';

describe('getAtomic of an embedded store', () => {
  it('shows keys with one expiry all or none, although time passes during the call', async () => {
    let nowMs = Date.UTC(2030, 0);
    const store = await open(':memory:', {}, { clock: { nowMs: () => nowMs++, monotonicMs: () => 0 } });
    const keys = ['a', 'b', 'c'];
    const expiresAtMs = nowMs + 100;
    for (const key of keys) await store.put(key, 'value', { expiresAtMs });
    const counts = new Set<number>();
    for (let leftMs = 5; leftMs >= 0; leftMs -= 1) {
      nowMs = expiresAtMs - leftMs;
      counts.add(store.getAtomic(keys).filter(Boolean).length);
    }
    expect([...counts]).toEqual([3, 0]);
    await store.close();
  });

  it('does not show what an encoding writes during the call', async () => {
    let onDecode = (): unknown => undefined;
    const decode = (bytes: Buffer): string => {
      onDecode();
      return String(bytes);
    };
    const store = await open(':memory:', { valueEncoding: { name: 'text', encode: String, decode } });
    for (const key of ['a', 'b']) await store.put(key, 'old');
    onDecode = () => store.put('b', 'new');
    expect(store.getAtomic(['a', 'b'])).toMatchObject([{ value: 'old' }, { value: 'old' }]);
    await store.close();
  });
});
