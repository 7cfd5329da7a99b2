import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, expect, it } from '@jest/globals';

import { readPem, readText } from './shared-flags.js';

const directory = mkdtempSync(join(tmpdir(), 'kv-redis-flags-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each([
  ['UTF-16 without a byte order mark', Buffer.from('token', 'utf16le')],
  ['a legacy encoding', Buffer.from('tokén', 'latin1')],
])('refuses a token file in %s, and does not show its path', (_, bytes) => {
  const path = join(directory, 'token');
  writeFileSync(path, bytes);
  expect(() => readText(path, '--token-file')).toThrow(/^the file of --token-file: expected text in UTF-8/);
});

it('reads a certificate before which OpenSSL has written a name in Latin-1', () => {
  const path = join(directory, 'certificate');
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  writeFileSync(path, `Bag Attributes\n    friendlyName: Müller\n${pem}`, 'latin1');
  expect(readPem(path, '--listen-tls-cert')).toContain(pem);
});
