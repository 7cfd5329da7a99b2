/** Runs the configurations of proxies that docs/OPERATING.md shows, in front of real nodes. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

import { beforeAll, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { findFreePorts } from '../src/ports.js';
import { withTools } from './deploy/deploy-files.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { startCommand, type Started } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { ampleMs, createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';
import { expectToHold } from './watching.js';

jest.setTimeout(300_000);

const page = readFileSync(new URL('../../../docs/OPERATING.md', import.meta.url), 'utf8');
const stage = createStage();

withTools('haproxy')('HAProxy, with mutual TLS passing through (needs haproxy)', () => {
  let cluster: SecuredCluster;
  let proxy: Started;
  let newClients: () => KvClient[];

  beforeAll(async () => {
    const security = await trialSecurity(stage);
    cluster = await startSecuredCluster(stage, { security });
    const address = `127.0.0.1:${await findFreePorts(1)}`;
    const forTls = /add `(check-ssl .*?)` to `default-server`/.exec(page)![1]!;
    // The nodes share a host here, so each has an HTTP port of its own.
    const servers = cluster.nodes.map((node) => `${node.address} port ${node.port + cluster.nodes.length}`);
    const configuration = blockOf('haproxy', address, servers).replace(
      'default-server',
      `default-server ${forTls}`,
    );
    await writeFile(security.path('haproxy.cfg'), configuration);
    proxy = start('haproxy', ['-db', '-f', 'haproxy.cfg'], security.directory);
    newClients = () => range(6).map(() => stage.client([address], cluster.credentials));
  });

  it('takes a frozen node out, and uses it again when it goes on', async () => {
    const clients = newClients();
    await expectToServe(clients);
    const mirror = await clients[0]!.mirror({ prefix: 'watched/' });
    const { pid } = cluster.nodes[1]!;

    process.kill(pid!, 'SIGSTOP');
    await eventually('the node is out', () => proxy.output().stderr.includes('kv/node2 is DOWN'));
    await expectToServe([...clients, ...newClients()]);
    await clients[1]!.put('watched/key', 'value');
    await expectToHold(mirror, { 'watched/key': 'value' });

    process.kill(pid!, 'SIGCONT');
    await eventually('the node is back', () => proxy.output().stderr.includes('kv/node2 is UP'));
  });

  it('serves old and new clients after a node is killed', async () => {
    const clients = newClients();
    await expectToServe(clients);
    await cluster.nodes[0]!.kill();
    await expectToServe([...newClients(), ...clients]);
  });
});

withTools('nginx')('nginx (needs nginx)', () => {
  it('passes over a machine that is gone', async () => {
    const { endpoints } = await stage.cluster();
    const address = `127.0.0.1:${await findFreePorts(1)}`;
    const directory = await stage.directory();
    const servers = [...endpoints.slice(0, 2), await silentAddress()];
    const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (name) => `${name}_temp_path ${name};`,
    );
    await writeFile(
      join(directory, 'nginx.conf'),
      `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
      http {
        access_log off;
        ${temporaryPaths.join('\n')}
        ${blockOf('nginx', address, servers)}
      }`,
    );
    const proxy = start('nginx', ['-e', 'stderr', '-p', directory, '-c', 'nginx.conf'], directory);

    // By default nginx would wait for a connection twice as long as these clients do.
    await expectToServe(range(3).map(() => stage.client([address], { timeoutMs: 30_000 })));
    expect(proxy.output().stderr).toMatch(/timed out.* while connecting to upstream/);
  });
});

/** Returns the page's block in this language, with this address to listen on and these three servers. */
function blockOf(language: string, address: string, servers: readonly string[]): string {
  const [, block] = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms').exec(page)!;
  const local = block!
    .replace(/(?<=bind |listen ):?50051/, address)
    .replace(/10\.0\.0\.(\d):50051/g, (_, number: string) => servers[Number(number) - 1]!);
  // A changed page must not make the test listen on or connect to anything but loopback.
  expect(local).not.toMatch(/(?<!127\.0\.0\.1):\d|listen \d+\s/);
  return local;
}

function start(program: string, words: readonly string[], cwd?: string): Started {
  const started = startCommand(program, words, cwd === undefined ? {} : { cwd });
  stage.atEnd(() => started.child.kill('SIGKILL'));
  return started;
}

/** A put travels in the client's session, whereas `touch` is a call of its own. */
async function expectToServe(clients: readonly KvClient[]): Promise<void> {
  await Promise.all(
    clients.map(async (client, index) => {
      await client.put(`session/${index}`, 'value');
      expect(await client.touch(`session/${index}`, { ttlMs: ampleMs })).toBe(true);
    }),
  );
}

/** Returns an address that neither accepts nor refuses connections: a stopped listener with a full queue. */
async function silentAddress(): Promise<string> {
  const place = { host: '127.0.0.1', port: await findFreePorts(1), backlog: 1 };
  const program = `net.createServer().listen(${JSON.stringify(place)}, () => console.log('listening'))`;
  const { child } = start(process.execPath, ['-e', program]);
  await once(child.stdout!, 'data');
  child.kill('SIGSTOP');
  const sockets = range(8).map(() => connect(place).on('error', () => undefined));
  stage.atEnd(() => sockets.map((socket) => socket.destroy()));
  return `${place.host}:${place.port}`;
}
