import { expect, it } from '@jest/globals';
import { createRecordingLogger } from '@kv/testing';

import { exposureRefusal, warnIfOpen } from './check-options.js';

it.each([
  [{}, 0],
  [{ host: '::1', httpHost: 'LocalHost', httpPort: 1 }, 0],
  [{ host: '0.0.0.0', tlsCertFile: 'a' }, 0],
  [{ host: '127.0.0.1.example' }, 1],
  [{ host: '::', httpHost: '::', httpPort: 1 }, 1],
  [{ httpHost: '0.0.0.0', httpPort: 1 }, 1],
  [{ transition: true }, 1],
])('a start with %j warns in %d lines', (options, lines) => {
  const logger = createRecordingLogger();
  warnIfOpen({ dataDirectory: '', ...options }, logger);
  expect(logger.entries).toHaveLength(lines);
});

it.each([
  [{}, true],
  [{ tlsCertFile: 'a', tlsCaFile: 'a' }, true],
  [{ clusterSecretFile: 'a' }, true],
  [{ openAccess: false, transition: false, tlsClientAuth: false }, true],
  [{ usersFile: 'a' }, false],
  [{ tlsClientAuth: true }, false],
  [{ transition: true }, false],
  [{ openAccess: true }, false],
])('with %j, serving keys beyond loopback is refused: %s', (options, isRefused) => {
  expect(exposureRefusal('--host', '::', options) !== undefined).toBe(isRefused);
  expect(exposureRefusal('--host', '::1', options)).toBeUndefined();
});
