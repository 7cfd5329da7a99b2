import type { Version } from '@kv/client';

import type { Turn } from '../commands/turn.js';
import { pipelinedKeysMax } from '../limits.js';
import { type Entry, isSameVersion } from '../values/value.js';
import type { Session } from './session.js';
import type { Watched } from './transaction.js';

export async function haveChanged(
  watched: readonly Watched[],
  session: Session,
  turn: Turn,
): Promise<boolean> {
  const versions = await versionsOf(
    watched.map(({ key }) => key),
    session,
    turn,
  );
  return watched.some(({ version }, index) => !isSameVersion(version, versions[index]));
}

/** An entry without a version has just been written by another command of the same batch. */
export function isUnchanged({ version }: Watched, entry: Entry | undefined): boolean {
  return entry === undefined
    ? version === undefined
    : version !== undefined && isSameVersion(version, entry.version);
}

/** Reads the versions in batches and drops the values, because thousands of values might not fit into memory. */
export async function versionsOf(
  keys: readonly Buffer[],
  session: Session,
  turn: Turn,
): Promise<(Version | undefined)[]> {
  await session.admit(turn);
  const read = async (key: Buffer) =>
    (await session.store.client.getEntry(key, { timeoutMs: session.timeoutMsOf(turn) }))?.version;
  const versions = [];
  for (let at = 0; at < keys.length; at += pipelinedKeysMax) {
    const batch = keys.slice(at, at + pipelinedKeysMax);
    versions.push(...(await session.retrying(turn, () => Promise.all(batch.map(read)))));
  }
  return versions;
}
