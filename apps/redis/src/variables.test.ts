import { expect, it } from '@jest/globals';

import { optionsOf } from './command-line.js';
import { importOptionsOf } from './import/import-options.js';

const env = {
  KV_ENDPOINTS: 'a:1',
  KV_OPEN_ACCESS: 'true',
  KV_REDIS_HOST: '::',
  KV_REDIS_HTTP_HOST: '::1',
  KV_REDIS_HTTP_PORT: '8051\n',
  KV_TLS_CA: 'ca.crt',
  KV_TLS_CERT: 'own.crt',
  KV_TLS_KEY: 'own.key',
  KV_TLS_SERVER_NAME: 'kv',
  KV_TOKEN: 'secret',
  KV_ZONE: 'west',
};

it('each variable gives its setting', () => {
  expect(optionsOf([], env)).toMatchObject({
    endpoints: 'a:1',
    openAccess: true,
    host: '::',
    httpHost: '::1',
    httpPort: 8051,
    tls: { caFile: 'ca.crt', certFile: 'own.crt', keyFile: 'own.key', serverName: 'kv' },
    token: 'secret',
    zone: 'west',
  });
});

it('an empty variable counts as one that is not set', () => {
  const empty = Object.fromEntries(Object.keys(env).map((name) => [name, '']));
  expect(optionsOf([], empty)).toEqual(optionsOf([], {}));
});

it('a flag overrides its variable, even one with a wrong value', () => {
  expect(optionsOf(['--http-port', '1'], { KV_REDIS_HTTP_PORT: 'x' })).toMatchObject({ httpPort: 1 });
});

it('the error for a wrong value names the variable', () => {
  expect(() => optionsOf([], { KV_REDIS_HTTP_PORT: 'x' })).toThrow('KV_REDIS_HTTP_PORT: A whole number');
});

it('an import reads the variables for the cluster too', () => {
  const read = () => importOptionsOf(['redis://127.0.0.1:1'], { KV_TOKEN_FILE: '/absent' });
  expect(read).toThrow('the file of --token-file cannot be read');
});
