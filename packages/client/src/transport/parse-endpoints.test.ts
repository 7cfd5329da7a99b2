import { inspect } from 'node:util';

import { describe, expect, it } from '@jest/globals';

import { KvClient } from '../api/kv-client.js';
import { parseEndpoints, resolveEndpoints } from './parse-endpoints.js';

describe('endpoints', () => {
  it.each(['a:x', 'https://a:1', '::1:5000', '"a:1"'])(
    'may not be %p, and the error names it',
    (endpoint) => {
      expect(() => parseEndpoints(['a:1', endpoint])).toThrow(
        expect.objectContaining({
          code: 'invalid-argument',
          message: expect.stringContaining(`endpoints: ${JSON.stringify(endpoint)} is not host:port`),
        }),
      );
    },
  );

  it('may be one comma-separated string, or an array', () => {
    const list = ' a:1, kv-0.kv.svc.:2,, [::1]:3,localhost\n';
    const parsed = ['a:1', 'kv-0.kv.svc.:2', '[::1]:3', 'localhost:50051'];
    expect(parseEndpoints(list)).toEqual(parsed);
    expect(parseEndpoints(list.split(','))).toEqual(parsed);
    expect(parseEndpoints([list])).toEqual(parsed);
  });

  it('must not be empty', () => {
    for (const none of [[], [''], [' ', '\n'], ',']) {
      expect(() => parseEndpoints(none)).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    }
  });

  it('are deduplicated', () => {
    expect(parseEndpoints(['a:1', 'b:1', ' a:1'])).toEqual(['a:1', 'b:1']);
  });

  it('must be strings', () => {
    expect(() => parseEndpoints([50051 as never])).toThrow(TypeError);
    expect(() => parseEndpoints({ host: 'a' } as never)).toThrow(TypeError);
    expect(() => parseEndpoints(undefined as never)).toThrow(TypeError);
  });
});

describe('a URL', () => {
  const endpoints = ['a:1', '[::1]:2'];
  const tls = { serverName: 'kv' };

  it.each([
    ['kv://a:1,[::1]:2/', {}, {}],
    ['kv://:@a:1,kv://[::1]:2', { tls, token: 't' }, { tls, token: 't' }],
    ['kv://:t%2C@@a:1,[::1]:2', { tls: false }, { tls: false, token: 't,@' }],
    ['KVS://:t@a:1,[::1]:2\n', { token: 't\n' }, { tls: true, token: 't' }],
    ['kvs://:t@a:1,kv://:t@[::1]:2', { tls }, { tls, token: 't' }],
  ])('%j with %j gives %j', (url, options, security) => {
    for (const form of [url, url.split(',')])
      expect(resolveEndpoints(form, options)).toEqual({ endpoints, ...security });
  });

  it.each([
    ['kv://:Secret@a:1', { token: 'Secret2' }, 'differs'],
    ['kv://:Secret@a:1,kv://:Secret2@b:1', {}, 'differs'],
    ['kvs://:Secret@a:1', { tls: false }, 'demands TLS'],
    ['kv://:Secret%@a:1', {}, 'percent-encoded'],
    ['kv://:Secret%0A2@a:1', {}, 'a single word'],
    ...[
      ...[
        'kv://:Secret@',
        'kv://:Secret',
        'kv://:Secret@a:x',
        'kv://Secret@a',
        'kv://ada:Secret',
        ':Secret@a',
      ],
      ...['kv:/:Secret@a', 'redis://:Secret@a', '"kv://:Secret@a"', 'kv://a?token=Secret', 'kv://a/Secret'],
      ...['kv://:Secret,Secret@a', 'ada:Secret 2@a', `kv://ada.${'Secret'.padEnd(43, 'x')}:1`],
    ].map((url): [string, object, string] => [url, {}, 'address 1 is not host:port']),
  ])('%j with %j is refused without showing the token', async (url, options, problem) => {
    const error = await Promise.resolve()
      .then(() => new KvClient(url, options))
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'invalid-argument', message: expect.stringContaining(problem) });
    expect(inspect(error)).not.toContain('Secret');
  });

  it('leaves no token in an inspected client', async () => {
    const client = new KvClient('kv://:Secret@127.0.0.1:1');
    expect(inspect(client, { depth: Infinity, showHidden: true, getters: true })).not.toContain('Secret');
    await client.close();
  });
});
