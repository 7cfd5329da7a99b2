import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { KvClient } from '@kv/client';

import { importClientWithBug } from '../bugs/planted-build.adapter.js';
import { clientRegressions } from './client-regressions.js';

export interface ClientSource {
  /** The root of a built checkout. */
  readonly checkout?: string | undefined;
  /** The name of a regression that is planted in today's client. */
  readonly bug?: string | undefined;
}

interface ClientModule {
  readonly KvClient: typeof KvClient;
}

const plantedByName = new Map<string, ClientModule>();

/** Returns the client of a checkout, or today's client with or without a planted regression. */
export async function loadClient({ checkout, bug }: ClientSource): Promise<typeof KvClient> {
  if (checkout !== undefined) return loadFromCheckout(checkout);
  if (bug === undefined) return KvClient;
  const regression = clientRegressions.find(({ name }) => name === bug);
  if (regression === undefined)
    throw new Error(
      `--bug: expected one of ${clientRegressions.map(({ name }) => name).join(', ')}; got ${bug}`,
    );
  const planted = plantedByName.get(bug) ?? (await importClientWithBug<ClientModule>(regression));
  plantedByName.set(bug, planted);
  return planted.KvClient;
}

async function loadFromCheckout(checkout: string): Promise<typeof KvClient> {
  const folder = resolve(checkout, 'packages/client');
  if (!existsSync(folder))
    throw new Error(`--against: ${folder} does not exist; name the root of a checkout of this project`);
  try {
    const build = pathToFileURL(resolve(folder, 'dist/index.js'));
    return ((await import(build.href)) as ClientModule).KvClient;
  } catch (cause) {
    const advice = `run "node scripts/run.mjs setup" in ${checkout}`;
    throw new Error(`--against: its client is not built; ${advice} (${String(cause)})`, { cause });
  }
}
