/** Runs the configurations of proxies that docs/OPERATING.md shows, in front of real nodes. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { delimiter, join } from 'node:path';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { KvClient, KvClientOptions } from '@kv/client';

import { findFreePorts } from '../src/ports.js';
import { withTools } from './deploy/deploy-files.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { runKv, startCommand, type Started } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { ampleMs, createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';
import { expectToHold } from './watching.js';

jest.setTimeout(300_000);

const page = readFileSync(new URL('../../../docs/OPERATING.md', import.meta.url), 'utf8');
const stage = createStage();
/** Debian ships this module apart from nginx. `.ci/programs` unpacks it beside a folder of the PATH. */
const streamModule = process.env['PATH']!.split(delimiter)
  .map((folder) => join(folder, '../lib/nginx/modules/ngx_stream_module.so'))
  .find(existsSync);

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
    const configuration = blockOf('mode tcp', address, servers).replace(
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

const withStreamModule = streamModule === undefined ? describe.skip : withTools('nginx');

withStreamModule('nginx as a TCP proxy (needs nginx and its stream module)', () => {
  it('serves every new client while a machine is gone', async () => {
    const { endpoints } = await stage.cluster();
    const { address, proxy } = await startNginxForTcp([...endpoints.slice(0, 2), await silentAddress()]);

    for (let count = 0; count < 9; count += 1)
      await expectToServe([stage.client([address], { timeoutMs: 30_000 })]);
    // By default nginx would wait for 60 s. The clients would have left by then, and it would log no timeout.
    expect(proxy.output().stderr).toMatch(/timed out.* while connecting to upstream/);
  });

  it('serves old and new clients after a node is killed', async () => {
    const { nodes, endpoints } = await stage.cluster();
    const { address } = await startNginxForTcp(endpoints);
    const newClients = () => range(6).map(() => stage.client([address]));
    const clients = newClients();
    await expectToServe(clients);
    await nodes[0]!.kill();
    await expectToServe([...newClients(), ...clients]);
  });
});

withTools('nginx')('nginx as a gRPC proxy (needs nginx)', () => {
  it('passes over a machine that is gone', async () => {
    const { endpoints } = await stage.cluster();
    const { address, proxy } = await startNginxForGrpc([...endpoints.slice(0, 2), await silentAddress()]);

    // By default nginx would wait for a connection twice as long as these clients do.
    await expectToServe(range(3).map(() => stage.client([address], { timeoutMs: 30_000 })));
    expect(proxy.output().stderr).toMatch(/timed out.* while connecting to upstream/);
  });
});

withTools('nginx', 'haproxy')('a node that is cut off from its peers (needs nginx and haproxy)', () => {
  it.each([
    ['nginx', startNginxForGrpc],
    ['HAProxy', startHaproxyWithoutChecks],
  ])('is left by all kinds of clients behind %s', async (_, startProxy) => {
    const users = join(await stage.directory(), 'users.yaml');
    const tokenOf = async (...words: string[]) => (await runKv(['users', 'add', users, ...words])).stdout;
    const reader = { token: await tokenOf('reader', '--read', 'app/') };
    const writer = { token: await tokenOf('writer', '--write', 'app/') };
    const owner = { token: await tokenOf('owner', '--read', 'app/', '--write', 'app/') };
    const { nodes, endpoints } = await stage.cluster({
      extraArguments: ['--users', users, '--cluster-secret', await newSecretFile()],
      execArguments: ['--import', new URL('cut-off.mjs', import.meta.url).href],
    });
    const { address } = await startProxy(endpoints);
    /** Each node gets the stream of one of these clients, since the proxies take the nodes in turn. */
    const atEachNode = async (credentials: KvClientOptions): Promise<KvClient[]> => {
      const clients = range(3).map(() => stage.client([address], { ...credentials, tcpFrames: false }));
      for (const client of clients) await client.ready();
      for (const client of clients) await client.has('app/key').catch(() => undefined);
      return clients;
    };
    const [readers, writers, holders] = [
      await atEachNode(reader),
      await atEachNode(writer),
      await atEachNode(owner),
    ];
    const listers = await atEachNode(reader);
    const watchers = await atEachNode(reader);
    const locks = await Promise.all(holders.map((each, n) => each.lock(`app/lock${n}`, { ttlMs: ampleMs })));
    const mirrors = await Promise.all(watchers.map((each) => each.mirror({ prefix: 'app/watched/' })));

    process.kill(nodes[0]!.pid!, 'SIGUSR2');
    const direct = stage.client([endpoints[0]!], reader);
    await eventually('the node is cut off', async () => (await direct.status(endpoints[0]!)).sick === true);

    const counts = await Promise.all(holders.map((each) => each.increment('app/count')));
    expect(counts.toSorted()).toEqual([1, 2, 3]);
    await Promise.all(locks.map((lock) => lock.release()));
    await Promise.all(writers.map((each) => each.put('app/watched/key', 'value')));
    for (const each of readers) expect(await each.get('app/watched/key')).toBe('value');
    const listed: string[] = [];
    for (const each of listers)
      for await (const key of each.keys({ prefix: 'app/watched/' })) listed.push(key);
    expect(listed).toEqual(listers.map(() => 'app/watched/key'));
    for (const mirror of mirrors) await expectToHold(mirror, { 'app/watched/key': 'value' });
  });
});

async function newSecretFile(): Promise<string> {
  const path = join(await stage.directory(), 'secret');
  await writeFile(path, randomBytes(32).toString('hex'));
  return path;
}

async function startNginxForTcp(servers: readonly string[]) {
  const address = `127.0.0.1:${await findFreePorts(1)}`;
  const block = blockOf('proxy_pass', address, servers);
  return { address, proxy: await startNginx(`load_module ${streamModule}; ${block}`) };
}

async function startNginxForGrpc(servers: readonly string[]) {
  const address = `127.0.0.1:${await findFreePorts(1)}`;
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  const block = `http {
    access_log off;
    ${temporaryPaths.join('\n')}
    ${blockOf('grpc_pass', address, servers)}
  }`;
  return { address, proxy: await startNginx(block) };
}

async function startNginx(configuration: string): Promise<Started> {
  const directory = await stage.directory();
  await writeFile(
    join(directory, 'nginx.conf'),
    `${configuration}
    daemon off; master_process off; pid nginx.pid; error_log stderr; events {}`,
  );
  return start('nginx', ['-e', 'stderr', '-p', directory, '-c', 'nginx.conf'], directory);
}

/** Without its checks HAProxy keeps handing out a node that is cut off, so the clients have to tell. */
async function startHaproxyWithoutChecks(servers: readonly string[]) {
  const address = `127.0.0.1:${await findFreePorts(1)}`;
  const path = join(await stage.directory(), 'haproxy.cfg');
  await writeFile(path, blockOf('mode tcp', address, servers).replace(/^.*default-server.*\n/m, ''));
  return { address, proxy: start('haproxy', ['-db', '-f', path]) };
}

/** Returns the page's block that has this directive, with this address to listen on and these three servers. */
function blockOf(directive: string, address: string, servers: readonly string[]): string {
  const blocks = [...page.matchAll(/^```(?:haproxy|nginx)\n(.*?)^```/gms)].map((match) => match[1]!);
  const block = blocks.find((each) => each.includes(directive));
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

/** A put travels in the client's session, whereas a range is a call of its own. */
async function expectToServe(clients: readonly KvClient[]): Promise<void> {
  await Promise.all(
    clients.map(async (client, index) => {
      await client.put(`session/${index}`, 'value');
      expect(await client.touch(`session/${index}`, { ttlMs: ampleMs })).toBe(true);
      for await (const key of client.keys({ prefix: `session/${index}` })) expect(key).toMatch(/^session/);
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
