import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { describe, expect, it, jest } from '@jest/globals';
import { createRecordingLogger } from '@kv/testing';

import { listenOnEveryAddress, reachableHost } from './listen.adapter.js';

describe('a host name with several addresses', () => {
  const logger = createRecordingLogger();

  it('is refused if another process listens on one of them', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const listen = (host: string, addresses: string[]) =>
      listenOnEveryAddress(
        () => createServer(),
        { host, port },
        { logger, resolve: () => Promise.resolve(addresses) },
      );
    await expect(listen('both', ['::1', '127.0.0.1'])).rejects.toMatchObject({
      reason: 'address',
      message: expect.stringContaining('in use'),
    });
    other.close();
    await once(other, 'close');
    // This address is reserved for documentation, so no machine has it.
    await expect(listen('none', ['203.0.113.9'])).rejects.toMatchObject({
      message: expect.stringContaining('no address of this machine'),
    });
    const { servers } = await listen('half', ['127.0.0.1', '203.0.113.9', '127.0.0.1']);
    expect(logger.entries.at(-1)).toMatchObject({ level: 'warn', fields: { address: '203.0.113.9' } });
    expect(servers).toHaveLength(1);
    for (const server of servers) server.close();
  });
});

it('a forbidden port gets the advice that fits the system', async () => {
  const server = createServer();
  jest.spyOn(server, 'listen').mockImplementation(() => {
    throw Object.assign(new Error('permission denied'), { code: 'EACCES' });
  });
  const listening = listenOnEveryAddress(
    () => server,
    { host: '127.0.0.1', port: 0 },
    { logger: createRecordingLogger() },
  );
  await expect(listening).rejects.toThrow(process.platform === 'win32' ? 'excludedportrange' : 'above 1023');
});

describe('a node that listens everywhere', () => {
  const address = (text: string, family: 'IPv4' | 'IPv6', internal = false) =>
    ({ ...{ address: text, family, internal }, netmask: '', mac: '', cidr: null, scopeid: 0 }) as const;
  const loopback = [address('127.0.0.1', 'IPv4', true), address('::1', 'IPv6', true)];

  it('tells others an address of its machine', () => {
    const ethernet = [address('fe80::1', 'IPv6'), address('fd00::2', 'IPv6')];
    const both = { lo: loopback, eth0: [...ethernet, address('10.0.0.7', 'IPv4')] };
    for (const host of ['0.0.0.0', '::', '0:0:0:0:0:0:0:0', '0', '::ffff:0.0.0.0']) {
      expect(reachableHost(host, both)).toBe('10.0.0.7');
    }
    expect(reachableHost('::', { eth0: ethernet })).toBe('fd00::2');
    expect(reachableHost('::', { lo: loopback })).toBe('127.0.0.1');
    expect(reachableHost('kv-0.kv', both)).toBe('kv-0.kv');
  });
});
