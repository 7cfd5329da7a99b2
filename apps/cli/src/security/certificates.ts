/** The certificate authority of `kv certs create`. */
import 'reflect-metadata'; // @peculiar/x509 needs this to be loaded first.

import { createPrivateKey, KeyObject, type webcrypto } from 'node:crypto';
import { isIP } from 'node:net';

import { memberUnit } from '@kv/access';
import * as x509 from '@peculiar/x509';

import type { CliIo } from '../io.js';
import { type CertifiedKey, dayMs, gatewaySubject } from './renewal.js';

type Ports = Pick<CliIo, 'crypto' | 'nowMs'>;

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const authorityDays = 3_650;

const { clientAuth, serverAuth } = x509.ExtendedKeyUsage;

/** Each certificate is valid for its own use alone. Only that of a node proves a member, which grants every right. */
const uses = {
  node: { subject: `OU=${memberUnit}, CN=kv node`, usages: [serverAuth, clientAuth] },
  gateway: { subject: gatewaySubject, usages: [serverAuth] },
  client: { subject: 'CN=kv client', usages: [clientAuth] },
};

interface Order {
  readonly use: keyof typeof uses;
  readonly hosts: readonly string[];
  readonly days: number;
}

export async function createAuthority({ crypto, nowMs }: Ports): Promise<CertifiedKey> {
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const extensions = [
    new x509.BasicConstraintsExtension(true, 0, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
    await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, crypto),
  ];
  const fields = { name: 'CN=kv authority', ...validity(nowMs(), authorityDays), keys, extensions };
  return pemOf(
    await x509.X509CertificateGenerator.createSelfSigned({ ...fields, signingAlgorithm: algorithm }, crypto),
    keys,
  );
}

export async function issue(
  authority: CertifiedKey,
  { use, hosts, days }: Order,
  { crypto, nowMs }: Ports,
): Promise<CertifiedKey> {
  const issuer = new x509.X509Certificate(authority.cert);
  const issuerKey = createPrivateKey(authority.key).export({ type: 'pkcs8', format: 'der' });
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const { subject, usages } = uses[use];
  const names = hosts.map(alternativeNameOf);
  const { notBefore, notAfter } = validity(nowMs(), days);
  // Verifiers find the issuer by the identifier that it gives itself, however that was computed.
  const issuerId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const fields = {
    subject,
    issuer: issuer.subjectName,
    notBefore,
    notAfter: notAfter < issuer.notAfter ? notAfter : issuer.notAfter,
    publicKey: keys.publicKey,
    signingKey: await crypto.subtle.importKey('pkcs8', issuerKey, algorithm, false, ['sign']),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(usages),
      ...(issuerId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(issuerId)]),
      ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
    ],
  };
  return pemOf(await x509.X509CertificateGenerator.create(fields, crypto), keys);
}

function alternativeNameOf(host: string): x509.JsonGeneralName {
  if (isIP(host) !== 6) return { type: isIP(host) === 4 ? 'ip' : 'dns', value: host };
  // The library reads only hexadecimal groups, as a URL has them. It would misread a dotted end, or a zone such as %eth0.
  return { type: 'ip', value: new URL(`http://[${host.replace(/%.*/, '')}]`).hostname.slice(1, -1) };
}

/** A certificate is valid from yesterday on, for machines whose clocks are behind. */
function validity(nowMs: number, days: number) {
  return { notBefore: new Date(nowMs - dayMs), notAfter: new Date(nowMs + days * dayMs) };
}

function pemOf(certificate: x509.X509Certificate, { privateKey }: webcrypto.CryptoKeyPair): CertifiedKey {
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { cert: `${certificate.toString('pem').trimEnd()}\n`, key };
}
