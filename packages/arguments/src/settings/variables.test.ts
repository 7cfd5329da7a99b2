import { expect, it } from '@jest/globals';

import { clientVariables, variableMistakes } from './variables.js';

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
])('%j is no mistake', (environment) => {
  expect(variableMistakes(environment, clientVariables)).toEqual([]);
});
