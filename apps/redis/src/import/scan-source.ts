import { keyBytesMax } from '@kv/client';

import { databaseCount } from '../limits.js';
import { Refusal } from './connection.js';
import type { Source } from './source.js';

const scanCountMax = 500;

/** Without INFO the databases are tried until SELECT fails, but a proxy may accept any number. */
const triedDatabasesMax = 1024;

/** Opens the source, and returns the numbers of its databases that may have keys. @throws KvError */
export async function openDatabases(source: Source, only: number | undefined): Promise<number[]> {
  await source.open();
  const { info } = source;
  await refuseCluster(source, info);
  if (only !== undefined) return [only];
  const listed = [...(info ?? '').matchAll(/^db(\d+):/gm)].map(([, index]) => Number(index));
  const databases = new Set([0, ...listed]);
  // The INFO of a proxy may leave databases out, so they are tried too.
  for (let index = 1; index < (info === undefined ? triedDatabasesMax : databaseCount); index += 1) {
    const refusal = await source.select(index);
    if (refusal === undefined) databases.add(index);
    else if (info !== undefined || !refusal.message.startsWith('NOPERM')) break;
    else
      throw source.error(
        'refuses both INFO and SELECT, so its databases are unknown. End the URL with /0 to copy only database 0',
      );
  }
  return [...databases].sort((one, other) => one - other);
}

/** Selects the database, and yields the names of its keys in groups. @throws KvError */
export async function* scanDatabase(
  source: Source,
  database: number,
  match = '*',
): AsyncGenerator<Buffer[], void, undefined> {
  const refusal = await source.select(database);
  if (refusal !== undefined) throw source.error(`refuses database ${database}: ${refusal.message}`);
  let cursor = '0';
  do {
    const count = Math.min(scanCountMax, Math.ceil(source.room.pipelineBytes / keyBytesMax));
    const reply = await source.send(['scan', cursor, 'match', match, 'count', count]);
    if (reply instanceof Refusal) throw source.error(`refuses SCAN: ${reply.message}`);
    const [next, names] = reply as [Buffer, Buffer[]];
    cursor = next.toString();
    yield names;
  } while (cursor !== '0');
}

async function refuseCluster(source: Source, info: string | undefined): Promise<void> {
  // HELLO gives the mode to every user, whatever the rights.
  const facts = info ?? String(await source.send(['hello', 2]));
  if (/mode[:,]cluster|^cluster_enabled:1/m.test(facts))
    throw source.error(
      'is a node of a Redis Cluster, and has only a part of the keys. Only a standalone server can be copied',
    );
  if (/mode[:,]sentinel/.test(facts)) throw source.error('is a Sentinel. Give the URL of its primary');
}
