import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';

import { clientVariables, hasFlagOf, imageVariables, variableMistakes } from './variables.js';

it.each([
  ['KV_ENDPOINT', 'KV_ENDPOINTS'],
  ['KV_TOKENFILE', 'KV_TOKEN_FILE'],
  ['KV_TLS_CERTIFICATE', 'KV_TLS_CERT'],
  ['KV_TLS_CA_FILE', 'KV_TLS_CA'],
  ['KV_CA_TLS', 'KV_TLS_CA'],
  ['KV_tls_key', 'KV_TLS_KEY'],
])('%s is taken for a misspelling of %s', (name, variable) => {
  expect(variableMistakes({ [name]: 'a' }, clientVariables)).toEqual([
    { variable, problem: `${name}: there is no such variable; did you mean ${variable}?` },
  ]);
});

it.each(['"secret"', "'secret'", '""'])('the value %s is refused, and not repeated', (value) => {
  const [mistake] = variableMistakes({ KV_TOKEN: value }, clientVariables);
  expect(mistake?.problem).toMatch(/^KV_TOKEN: .*quotes/);
  expect(mistake?.problem).not.toContain('secret');
});

it.each([
  { KV_TOKEN: '"' },
  { KV_TOKEN: `"a'` },
  { KV_TOKEN: 'a"b"' },
  { KV_URL: '"quoted, but of another program"' },
  { KV_ENDPOINT: '' },
  { MY_TOKENS: 'a' },
  { KV_TLS_KEY_PEM: 'a', KV_TLS_KEY: 'a' },
  { KV_TLS_CA_CERT: 'a', KV_TLS_CA: 'a' },
  { KV_TOKEN_VALUE: 'a', KV_TOKEN: 'a' },
  { KV_TOKENS: 'a', KV_TOKEN_FILE: 'a' },
])('%j is no mistake', (environment) => {
  expect(variableMistakes(environment, clientVariables)).toEqual([]);
});

it.each([
  [{ KV_TLS_CRT: 'a', KV_TLS_CA: 'a' }, 'KV_TLS_CERT'],
  [{ KV_TLS_CA_CERT: 'a', KV_TLS_CERT: 'a', KV_TLS_KEY: 'a' }, 'KV_TLS_CA'],
  [{ KV_TLS_KEY_FILE: 'a', KV_TOKEN: 'a' }, 'KV_TLS_KEY'],
  [{ KV_ENDPOINT: 'a', KV_ENDPOINTS: '' }, 'KV_ENDPOINTS'],
])('%j is refused, because %s is not given', (environment, variable) => {
  expect(variableMistakes(environment, clientVariables)).toMatchObject([{ variable }]);
});

it('knows the variables that the image sets', () => {
  const dockerfile = readFileSync(new URL('../../../../deploy/Dockerfile', import.meta.url), 'utf8');
  expect(dockerfile.match(/(?<=^ENV )KV_\w+/gm)!.sort()).toEqual(imageVariables);
});

it.each([
  [['--tls-ca', 'a'], 'KV_TLS_CA', true],
  [['--http-host=a'], 'KV_REDIS_HTTP_HOST', true],
  [['--tls-cert', 'a'], 'KV_TLS_CA', false],
])('%j has the flag of %s: %s', (words, variable, expected) => {
  expect(hasFlagOf(words, variable)).toBe(expected);
});
