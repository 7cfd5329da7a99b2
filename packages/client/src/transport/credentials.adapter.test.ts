import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, expect, it } from '@jest/globals';

import { makeCertificate } from '../../../streams/test/make-certificate.js';
import { credentialsOf } from './credentials.adapter.js';

const directory = mkdtempSync(join(tmpdir(), 'kv-credentials-'));
afterAll(() => rmSync(directory, { recursive: true }));

it('builds a TLS context only when the files have changed and fit together', () => {
  const issuer = makeCertificate('authority', { isAuthority: true });
  const old = makeCertificate('old', { issuer });
  const renewed = makeCertificate('renewed', { issuer });
  const tls = {
    caFile: join(directory, 'ca'),
    certFile: join(directory, 'cert'),
    keyFile: join(directory, 'key'),
  };
  writeFileSync(tls.caFile, issuer.cert);
  writeFileSync(tls.certFile, old.cert);
  writeFileSync(tls.keyFile, old.key);
  const current = credentialsOf({ tls }).tls!;

  const first = current();
  expect(current()).toBe(first);
  writeFileSync(tls.certFile, renewed.cert);
  expect(current()).toBe(first);

  writeFileSync(tls.keyFile, renewed.key);
  const second = current();
  expect(second.certificate?.subject).toContain('renewed');
  expect(current()).toBe(second);

  writeFileSync(tls.caFile, issuer.cert + makeCertificate('successor', { isAuthority: true }).cert);
  expect(current().options.ca).not.toEqual(second.options.ca);
});

it('builds a TLS context for each connection if it trusts the default authorities', () => {
  const current = credentialsOf({ tls: true }).tls!;

  expect(current()).not.toBe(current());
});
