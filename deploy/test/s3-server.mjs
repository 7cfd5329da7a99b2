/** A SeaweedFS server with the bucket `backups`, for the tests of backups. It needs `weed` on the PATH. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const accessKey = 'test-key';
const secretKey = 'test-secret';
const servers = ['master', 'volume', 'filer', 's3'];

/** The server takes this many ports in a row. */
export const portsNeeded = 2 * servers.length;

/** Only the S3 port listens on `host`. The variables name the server and its keys, so that no library looks for another host. */
export async function startS3Server({ host = '127.0.0.1', firstPort = 18_330 } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'kv-s3-'));
  const identities = [{ name: 'test', credentials: [{ accessKey, secretKey }], actions: ['Admin'] }];
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities }));
  const portOf = (server) => firstPort + 2 * servers.indexOf(server);
  const words = [
    ...['server', '-dir=.', '-ip=127.0.0.1', '-master.telemetry=false', '-master.electionTimeout=1s'],
    ...['-master.peers=none', '-master.volumeSizeLimitMB=256', '-volume.max=32', '-volume.minFreeSpace=0'],
    ...['-s3', '-s3.config=s3.json', `-s3.ip.bind=${host}`, '-s3.port.iceberg=0'],
    ...['-s3.localSocket=s3.sock', '-filer.localSocket=filer.sock'],
    ...servers.flatMap((name) => [`-${name}.port=${portOf(name)}`, `-${name}.port.grpc=${portOf(name) + 1}`]),
  ];
  const url = `http://${host}:${portOf('s3')}`;
  const filer = `http://127.0.0.1:${portOf('filer')}/buckets/backups`;
  let child;
  let exit;
  const server = {
    variables: {
      ...{ AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey },
      ...{ AWS_REGION: 'us-east-1', AWS_EC2_METADATA_DISABLED: 'true' },
    },
    /** Resolves once the server stores files. The first one makes the bucket. */
    async start() {
      child = spawn('weed', words, { cwd: directory, stdio: 'ignore' });
      exit = once(child, 'exit');
      await once(child, 'spawn');
      for (let tries = 0; !(await isReady().catch(() => false)); tries += 1) {
        assert.ok(tries < 300 && child.exitCode === null, 'weed does not start');
        await sleep(200);
      }
    },
    async kill() {
      child.kill('SIGKILL');
      await exit;
    },
    async remove() {
      await server.kill();
      rmSync(directory, { recursive: true });
    },
  };
  async function isReady() {
    const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(5_000) };
    await fetch(url, options);
    return (await fetch(`${filer}/ready`, { ...options, method: 'PUT', body: 'ready'.repeat(1_000) })).ok;
  }
  await server.start().catch((error) => {
    child.kill('SIGKILL');
    throw error;
  });
  return server;
}

/** Starts the server on the address by which this machine reaches the given one, until the part ends. Finding it sends nothing. */
export async function startS3ServerFor(address, atEnd) {
  const socket = createSocket('udp4');
  socket.connect(9, address);
  await once(socket, 'connect');
  const host = socket.address().address;
  socket.close();
  const server = await startS3Server({ host });
  atEnd(server.remove);
  return server;
}
