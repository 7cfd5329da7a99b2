import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { KvClient } from '@kv/client';

/** Returns the client of a built checkout, or without one today's client. */
export async function loadClient(checkout: string | undefined): Promise<typeof KvClient> {
  if (checkout === undefined) return KvClient;
  const folder = resolve(checkout, 'packages/client');
  if (!existsSync(folder))
    throw new Error(`--against: ${folder} does not exist; name the root of a checkout of this project`);
  try {
    const build = pathToFileURL(resolve(folder, 'dist/index.js'));
    return ((await import(build.href)) as { KvClient: typeof KvClient }).KvClient;
  } catch (cause) {
    const advice = `run "node scripts/run.mjs setup" in ${checkout}`;
    throw new Error(`--against: its client is not built; ${advice} (${String(cause)})`, { cause });
  }
}
