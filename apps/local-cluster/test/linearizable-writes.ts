import { expect } from '@jest/globals';
import { compareVersions, type KvClient, type Version, versionDate } from '@kv/client';

import { range } from './in-flight.js';

const options = { consistency: 'linearizable' } as const;
const ttlMs = 3_600_000;

/**
 * The clients take turns to put and delete a key at LINEARIZABLE, one write at a time, so that today's client asks two owners.
 * Versions must rise, and the next client must read each write.
 */
export async function writeLinearizably(clients: readonly KvClient[], name: string): Promise<void> {
  const key = `linearizable/${name}`;
  let last: Version | undefined;
  for (const round of range(24)) {
    const [writer, reader] = [clients[round % clients.length]!, clients[(round + 1) % clients.length]!];
    const kind = (['put', 'expiring put', 'delete'] as const)[round % 3]!;
    const value = `${kind} ${round}`;
    const { version } = await (kind === 'delete'
      ? writer.delete(key, options)
      : writer.put(key, value, kind === 'put' ? options : { ...options, ttlMs }));
    if (last !== undefined) expect(compareVersions(version, last)).toBeGreaterThan(0);
    last = version;
    const entry = await reader.getEntry(key);
    if (kind === 'delete') expect(entry).toBeUndefined();
    else expect(entry).toMatchObject({ value, version });
    expect(entry?.expiresAtMs).toBe(
      kind === 'expiring put' ? versionDate(version).getTime() + ttlMs : undefined,
    );
  }
}
