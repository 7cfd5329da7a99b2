import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, readFile } from 'node:fs/promises';
import { connect, type TLSSocket } from 'node:tls';

import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { portOf, redisMain, startGatewayProcess } from './gateway-process.js';
import { runKv, startCommand } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();

it('the gateway serves a renewed certificate to new clients, and keeps the old one while the files do not fit', async () => {
  const { directory, path } = await trialSecurity(stage);
  const files = { cert: 'gateway.crt', key: 'gateway.key', ca: 'ca.crt' };
  const flags = Object.entries(files).flatMap(([part, file]) => [`--listen-tls-${part}`, path(file)]);
  const gateway = await startGatewayProcess(stage, ['127.0.0.1:1'], flags);
  const serialInFile = async () => new X509Certificate(await readFile(path('gateway.crt'))).serialNumber;
  const [ca, cert, key] = await Promise.all(
    ['ca.crt', 'client.crt', 'client.key'].map((file) => readFile(path(file))),
  );
  const open = (identity = {}) => {
    const socket = connect({ host: '127.0.0.1', port: gateway.port, ca, ...identity });
    stage.atEnd(() => void socket.destroy());
    return socket;
  };
  const servedSerial = async (socket: TLSSocket = open({ cert, key })) => {
    socket.write('ECHO a\r\n');
    expect(String(await once(socket, 'data'))).toBe('$1\r\na\r\n');
    return socket.getPeerCertificate().serialNumber;
  };
  const first = open({ cert, key });
  const oldSerial = await servedSerial(first);

  await runKv(['certs', 'create', directory, '--renew']);
  const newSerial = await serialInFile();
  expect([await servedSerial(), await servedSerial(first)]).toEqual([newSerial, oldSerial]);
  expect(newSerial).not.toBe(oldSerial);
  const anonymous = open().on('error', () => undefined);
  let answer = '';
  anonymous.on('data', (bytes: Buffer) => (answer += String(bytes))).write('ECHO a\r\n');
  await new Promise((resolve) => anonymous.once('close', resolve));
  expect(answer).toBe('');

  await copyFile(path('node.key'), path('gateway.key'));
  expect(await servedSerial()).toBe(newSerial);
  await eventually('the cause is logged', () =>
    Promise.resolve(/still applies: .*not the key of --listen-tls-cert/.test(gateway.output().stderr)),
  );
});

it('the gateway listens on KV_REDIS_HOST, and not on the KV_HOST of a node', async () => {
  const env = {
    ...process.env,
    KV_ENDPOINTS: '127.0.0.1:1',
    KV_HOST: '127.0.0.3',
    KV_REDIS_HOST: '127.0.0.2',
  };
  const started = startCommand(process.execPath, [redisMain, '--port', '0'], { env });
  await portOf(stage, started, /ready: port (\d+)/);
  expect(started.output().stdout).toContain('of 127.0.0.2');
});

it('the gateway reads a key from a pipe only once', async () => {
  const { directory, path } = await trialSecurity(stage);
  const flags =
    '--port 0 --endpoints 127.0.0.1:1 --listen-tls-cert gateway.crt --listen-tls-key <(cat gateway.key)';
  const started = startCommand('bash', ['-c', `exec "$0" "$1" ${flags}`, process.execPath, redisMain], {
    cwd: directory,
  });
  const port = await portOf(stage, started, /ready: port (\d+)/);
  const socket = connect({ host: '127.0.0.1', port, ca: await readFile(path('ca.crt')) });
  await once(socket, 'secureConnect');
  socket.destroy();
  started.child.kill();
  expect(await started.outcome).toMatchObject({ exitCode: 0, stderr: '' });
});
