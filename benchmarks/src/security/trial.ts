/** A trial has certificates, a user, and clusters that use them. */
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text as readText } from 'node:stream/consumers';

import { run, systemIo } from '@kv/cli';
import { KvClient } from '@kv/client';
import { createLocalNode, findFreePorts } from '@kv/local-cluster';

import { temporaryDirectory } from '../harness/index.js';

export type Trial = Awaited<ReturnType<typeof openTrial>>;
export type Features = Partial<Record<'metrics' | 'users' | 'tls', true>>;

export async function openTrial() {
  const directory = temporaryDirectory();
  const path = (name: string): string => join(directory, name);
  await kv('certs', 'create', directory);
  const rights = ['cart:', 'item:', 'key:'].flatMap((prefix) => ['--read', prefix, '--write', prefix]);
  const token = await kv('users', 'add', path('users'), 'bench', ...rights);
  const ends: (() => Promise<void>)[] = [];

  async function cluster({ metrics, users, tls }: Features) {
    const first = await findFreePorts(6);
    const ports = [first, first + 1, first + 2];
    const flags = [
      ...['--durability=interval', '--peers', ports.map((port) => `n${port}@127.0.0.1:${port}`).join()],
      ...(users ? ['--users', path('users'), '--cluster-secret', path('cluster.secret')] : []),
      ...(tls
        ? [
            '--tls-client-auth',
            '--tls-ca',
            path('ca.crt'),
            '--tls-cert',
            path('node.crt'),
            '--tls-key',
            path('node.key'),
          ]
        : []),
    ];
    const pids: number[] = [];
    for (const port of ports) {
      const own = metrics ? `--http-port=${port + 3}` : '--slow-operation-ms=0';
      const node = createLocalNode({
        id: `n${port}`,
        port,
        dataDirectory: temporaryDirectory(),
        arguments: [...flags, own],
      });
      node.start();
      ends.push(() => node.kill());
      pids.push(node.pid!);
    }
    const files = { caFile: path('ca.crt'), certFile: path('client.crt'), keyFile: path('client.key') };
    const clientOf = (routing: boolean) =>
      new KvClient(`127.0.0.1:${first}`, { routing, token, tls: tls && files, timeoutMs: 60_000 });
    const [client, clientOfFirst] = [clientOf(true), clientOf(false)];
    ends.push(
      () => client.close(),
      () => clientOfFirst.close(),
    );
    await client.ready();
    await client.put('key:0', '', { consistency: 'all' });
    const scrape = async (): Promise<string> =>
      (
        await fetch(`http://127.0.0.1:${first + 3}/metrics`, {
          headers: { authorization: `Bearer ${token}` },
        })
      ).text();
    return { port: first, pids, client, clientOfFirst, scrape };
  }

  async function stopClusters(): Promise<void> {
    for (const end of ends.splice(0).reverse()) await end();
  }
  return { usersFile: path('users'), token, cluster, stopClusters };
}

async function kv(...argv: string[]): Promise<string> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const exitCode = await run(argv, { ...systemIo(new AbortController().signal), stdout, stderr });
  if (exitCode !== 0) throw new Error(await readText(stderr.end()));
  return (await readText(stdout.end())).trim();
}
