/** A registry on loopback with the workspace's AWS SDK, and with later releases of each of its packages. */
import { hash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

import { sdkPackages } from '../../../scripts/packages/aws-sdk.mjs';
import { runIn, temporaryFolder } from './installation.js';

export interface LaterRegistry {
  /** These variables send npm and yarn here for the SDK's scopes. Unlike an .npmrc, they reach the install in a git clone. */
  readonly environment: Record<string, string>;
  /** The names of the packages that a package manager has asked for. */
  readonly asked: readonly string[];
  stop(): Promise<void>;
}

/** yarn takes the last release, and then refuses it. npm passes over a release for another Node, and takes the first. */
const laterReleases = [
  { patch: 9998, node: '>=20' },
  { patch: 9999, node: '>=22' },
] as const;

const locked = sdkPackages();

/** Returns the version of a later release, by default of the one that Node 20 can install. */
export const laterVersion = (name: string, patch: number = laterReleases[0].patch): string =>
  locked.get(name)!.version.replace(/\d+$/, String(patch));

export async function startLaterRegistry(): Promise<LaterRegistry> {
  const folder = await temporaryFolder();
  const configured = (await runIn(folder, 'npm', ['config', 'get', 'registry'])).trim().replace(/\/$/, '');
  const asked: string[] = [];
  const server = createServer((request, response) => {
    answer(request.url ?? '').then(
      (body) => response.setHeader('cache-control', 'no-store').end(body),
      (error: unknown) => response.writeHead(404).end(String(error)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;

  async function answer(requested: string): Promise<Buffer | string> {
    if (requested.endsWith('.tgz')) return readFile(join(folder, requested));
    const name = decodeURIComponent(requested.slice(1));
    asked.push(name);
    const installed = locked.get(name)!;
    const manifest = JSON.parse(await readFile(join(installed.folder, 'package.json'), 'utf8')) as object;
    const versions = { [installed.version]: await publish(manifest, installed.folder) };
    for (const { patch, node } of laterReleases) {
      const version = laterVersion(name, patch);
      versions[version] = await publish({ name, version, engines: { node } });
    }
    return JSON.stringify({ name, versions, 'dist-tags': { latest: Object.keys(versions).at(-1) } });
  }

  async function publish(manifest: object, source?: string): Promise<object> {
    const path = randomUUID();
    const shasum = hash('sha1', await pack(manifest, { source, folder: join(folder, path) }));
    return { ...manifest, dist: { shasum, tarball: `${url}${path}/package.tgz` } };
  }

  const scopes = ['@aws', '@aws-sdk', '@smithy'];
  return {
    environment: {
      ...Object.fromEntries(scopes.map((scope) => [`npm_config_${scope}:registry`, url])),
      YARN_REGISTRY: configured,
    },
    asked,
    stop: async () => {
      server.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Without a source, the package has only its manifest. */
async function pack(
  manifest: object,
  { source, folder }: { source: string | undefined; folder: string },
): Promise<Buffer> {
  await mkdir(join(folder, 'package'), { recursive: true });
  if (source !== undefined) await cp(source, join(folder, 'package'), { recursive: true });
  await writeFile(join(folder, 'package/package.json'), JSON.stringify(manifest));
  await runIn(folder, 'tar', ['-czf', 'package.tgz', 'package']);
  return readFile(join(folder, 'package.tgz'));
}
