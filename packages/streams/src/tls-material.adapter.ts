import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

import {
  chainOf,
  hasPurpose,
  isAuthority,
  nameOf,
  type Purpose,
  timeProblem,
  trustedText,
} from './certificate-chain.adapter.js';
import { certificatesIn, type Pem, refused } from './pem-certificates.adapter.js';

/** Certificates and a key that are known to fit together. */
export interface TlsMaterial {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** This end's own certificate. */
  readonly certificate: X509Certificate | undefined;
  /**
   * The earliest expiry in the chain of this end's certificate, its authority included. It is `Infinity` without a certificate.
   */
  readonly expiresAtMs: number;
}

export interface TlsUse {
  /** The purpose for which this end's certificate must be valid. By default it is not checked. */
  readonly purpose?: Purpose;
  readonly nowMs?: number;
}

/**
 * Checks a certificate, a key and the authorities, and builds a TLS context from them. The checks are needed because OpenSSL's
 * errors name no file, it reads any text as an empty list of authorities, and it leaves validity period and purpose to the peer.
 *
 * @throws KvError `invalid-argument`
 */
export function tlsMaterialOf(
  { cert, key, ca }: Readonly<Record<'cert' | 'key' | 'ca', Pem | undefined>>,
  { purpose, nowMs = Date.now() }: TlsUse = {},
): TlsMaterial {
  if (cert !== undefined && key === undefined) throw refused(cert, 'a certificate needs its key as well');
  if (key !== undefined && cert === undefined) throw refused(key, 'a key needs its certificate as well');
  const trusted = ca && certificatesIn(ca);
  const own = cert && certificatesIn(cert);
  const authorities = trusted?.map(({ certificate }) => certificate) ?? [];
  if (ca !== undefined) checkAuthorities(ca, authorities, nowMs);
  const chain = chainOf({ sent: own?.map(({ certificate }) => certificate) ?? [], authorities }, nowMs);
  const [certificate] = chain;
  if (key !== undefined && certificate?.checkPrivateKey(privateKey(key)) === false) {
    throw refused(key, `this is not the key of ${cert!.name}`);
  }
  for (const link of chain) {
    const isUnfit = purpose !== undefined && !hasPurpose(link, purpose);
    const problem = isUnfit
      ? `${nameOf(link)} is not valid for ${purpose}s: its extended key usage lacks ${purpose}Auth`
      : timeProblem(link, nowMs);
    if (problem !== undefined) throw refused(authorities.includes(link) ? ca! : cert!, problem);
  }
  const options = {
    cert: own?.map(({ text }) => text).join(''),
    key: key?.text,
    ca: trusted && trustedText(trusted),
    minVersion: 'TLSv1.2',
  } as const;
  const expiresAtMs = Math.min(...chain.map(({ validTo }) => Date.parse(validTo)));
  try {
    return { options, context: createSecureContext(options), certificate, expiresAtMs };
  } catch (cause) {
    throw refused(cert ?? { name: 'TLS' }, (cause as Error).message, cause);
  }
}

/** One usable authority is enough, because a bundle may keep an old one beside its successor. */
function checkAuthorities(pem: Pem, certificates: readonly X509Certificate[], nowMs: number): void {
  const problems = certificates.map((certificate) =>
    isAuthority(certificate)
      ? timeProblem(certificate, nowMs)
      : `${nameOf(certificate)} is no authority: give the certificate of its issuer`,
  );
  if (!problems.includes(undefined)) throw refused(pem, problems[0]!);
}

function privateKey(pem: Pem): KeyObject {
  try {
    return createPrivateKey({ key: pem.text, passphrase: '' });
  } catch (cause) {
    throw refused(pem, 'expected a private key in PEM form, without a passphrase', cause);
  }
}
