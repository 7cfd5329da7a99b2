/** Builds certificate chains, and checks the validity period and purpose of certificates. */
import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';

import { pemBlock, type PemCertificate } from './pem-certificates.adapter.js';

export type Purpose = 'server' | 'client';

/** Each extended key usage (RFC 5280, section 4.2.1.12), as text and in DER. */
const usages = {
  server: { id: '1.3.6.1.5.5.7.3.1', der: '06082b06010505070301' },
  client: { id: '1.3.6.1.5.5.7.3.2', der: '06082b06010505070302' },
} as const;

/** A certificate that names no purpose has every purpose. */
export function hasPurpose(certificate: X509Certificate, purpose: Purpose): boolean {
  return (certificate.keyUsage as string[] | undefined)?.includes(usages[purpose].id) ?? true;
}

/** Returns the OU fields of the certificate's subject. */
export function unitsOf(certificate: X509Certificate): readonly string[] {
  const { subject } = certificate.toLegacyObject() as Partial<PeerCertificate>;
  return [subject?.OU ?? []].flat();
}

/** Returns why the certificate is not valid at this time, or `undefined` if it is valid. */
export function timeProblem(certificate: X509Certificate, nowMs: number): string | undefined {
  const from = new Date(certificate.validFrom);
  const to = new Date(certificate.validTo);
  if (nowMs < from.getTime()) return `${nameOf(certificate)} is not valid before ${from.toISOString()}`;
  return nowMs > to.getTime() ? `${nameOf(certificate)} has expired on ${to.toISOString()}` : undefined;
}

export function nameOf({ subject }: X509Certificate): string {
  // Node gives no subject for a certificate whose subject is empty.
  return `the certificate ${JSON.stringify(((subject as string | undefined) ?? '').replaceAll('\n', ', '))}`;
}

/**
 * Returns the first certificate of `sent` and its issuers, as far as they are known. Like OpenSSL, it prefers the authorities to
 * the sent certificates, and a valid issuer to its expired predecessor.
 */
export function chainOf(
  { sent, authorities }: Readonly<Record<'sent' | 'authorities', readonly X509Certificate[]>>,
  nowMs: number,
): readonly X509Certificate[] {
  const chain = sent.slice(0, 1);
  for (let last = chain[0]; last !== undefined && !isSelfSigned(last);) {
    const issuerAmong = (candidates: readonly X509Certificate[]): X509Certificate | undefined => {
      const issuers = candidates
        .filter((each) => !chain.includes(each) && isIssuedBy(last!, each))
        .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
      return issuers.find((each) => timeProblem(each, nowMs) === undefined) ?? issuers[0];
    };
    last = issuerAmong(authorities) ?? (authorities.includes(last) ? undefined : issuerAmong(sent));
    if (last !== undefined) chain.push(last);
  }
  return chain;
}

/** Returns whether the certificate can be a trust anchor, because it is a CA or self-signed. */
export function isAuthority(certificate: X509Certificate): boolean {
  return certificate.ca || isSelfSigned(certificate);
}

/**
 * Returns the bundle as PEM text for OpenSSL's trust store. OpenSSL follows a chain up to a self-signed root, unless a
 * certificate on the way is marked as trusted. So an intermediate whose issuer is not in the bundle gets that mark, as by
 * `openssl x509 -addtrust`. Node's `allowPartialTrustChain` would not do, because it skips the checks
 * of a root that is there.
 */
export function trustedText(bundle: readonly PemCertificate[]): string {
  const blocks = bundle.map(({ certificate, text }) => {
    const hasIssuer = bundle.some((other) => isIssuedBy(certificate, other.certificate));
    if (hasIssuer || !certificate.ca || text.includes('BEGIN TRUSTED')) return text;
    const purposes = (['server', 'client'] as const).filter((purpose) => hasPurpose(certificate, purpose));
    const list = Buffer.from(purposes.map((purpose) => usages[purpose].der).join(''), 'hex');
    const mark = derSequence(derSequence(list));
    return pemBlock('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, mark]).toString('base64'));
  });
  return blocks.join('');
}

function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

/** Wraps the content in a DER sequence. It must be shorter than 128 bytes. */
function derSequence(content: Buffer): Buffer {
  return Buffer.concat([Buffer.of(0x30, content.length), content]);
}
