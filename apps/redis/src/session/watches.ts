import type { Turn } from '../commands/turn.js';
import { pipelinedKeysMax } from '../limits.js';
import { sight } from '../store/sighting.js';
import { type Entry, isSameVersion } from '../values/value.js';
import type { Session } from './session.js';
import type { Watched } from './transaction.js';

/** A key without a record has had no write whose tombstone is left. So it counts as unchanged if it was absent. */
export async function haveChanged(
  watched: readonly Watched[],
  session: Session,
  turn: Turn,
): Promise<boolean> {
  const keys = watched.map(({ key }) => key);
  const current = await readVersions(keys, session, turn);
  return current.some(({ exists, version }, index) => {
    const before = watched[index]!;
    return exists !== before.exists || (version !== undefined && !isSameVersion(version, before.version));
  });
}

/** An entry without a version has just been written by another command of the same batch. */
export function isUnchanged({ exists, version }: Watched, entry: Entry | undefined): boolean {
  return entry === undefined ? !exists : exists && isSameVersion(version, entry.version);
}

export async function readVersions(
  keys: readonly Buffer[],
  session: Session,
  turn: Turn,
): Promise<Watched[]> {
  await session.admit(turn);
  const ports = { client: session.store.client, kept: session.shared.kept };
  const read = async (key: Buffer): Promise<Watched> => {
    const { entry, version } = await sight(ports, key, {
      needsValue: false,
      timeoutMs: session.timeoutMsOf(turn),
    });
    return { key, exists: entry !== undefined, version };
  };
  const watched = [];
  for (let at = 0; at < keys.length; at += pipelinedKeysMax) {
    const batch = keys.slice(at, at + pipelinedKeysMax);
    watched.push(...(await session.retrying(turn, () => Promise.all(batch.map(read)))));
  }
  return watched;
}
