/** What `kv certs create --renew` takes from the old files. A mistake there would replace working certificates with useless ones. */
import { createPrivateKey, X509Certificate } from 'node:crypto';

import { UsageError } from '../errors.js';

/** A certificate and its private key, both in PEM form. */
export interface CertifiedKey {
  readonly cert: string;
  readonly key: string;
}

export const dayMs = 86_400_000;
export const gatewaySubject = 'CN=kv gateway';

/**
 * Returns the certificate in `ca.crt` that belongs to `ca.key`. While an authority is replaced, the file holds two.
 *
 * @throws UsageError if there is none, or if nobody would trust what it signs
 */
export function checkedAuthority({ cert, key }: CertifiedKey, nowMs: number): CertifiedKey {
  const privateKey = read('ca.key', 'a private key in PEM form, without a passphrase', () =>
    createPrivateKey({ key, passphrase: '' }),
  );
  const [authority] = certificatesIn('ca.crt', cert)
    .filter((each) => each.checkPrivateKey(privateKey))
    .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  if (authority === undefined) throw refused('ca.key is not the key of ca.crt');
  if (!authority.ca) throw refused('ca.crt is no authority: it may not sign certificates');
  if (nowMs < Date.parse(authority.validFrom) || nowMs >= Date.parse(authority.validTo))
    throw refused(`ca.crt is valid only from ${authority.validFrom} to ${authority.validTo}`);
  const usages = authority.keyUsage as string[] | undefined;
  if (usages !== undefined && !serverAndClientAuth.every((usage) => usages.includes(usage)))
    throw refused('ca.crt is not valid for both servers and clients');
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    throw refused('ca.key is no P-256 key, as this command makes them: renew with the tool that made it');
  return { cert: authority.toString(), key };
}

const serverAndClientAuth = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

/**
 * Returns the hosts in the certificate file `name`, which `flag` would replace.
 *
 * @throws UsageError
 */
export function hostsOf(cert: string, { name, flag }: Record<'name' | 'flag', string>): readonly string[] {
  const names = certificatesIn(name, cert)[0]!.subjectAltName?.split(', ') ?? [];
  const hosts = names.flatMap((name) => /^(?:DNS|IP Address):(.*)/.exec(name)?.[1] ?? []);
  if (hosts.length === 0) throw refused(`${name} names no host: give ${flag}`);
  return hosts;
}

/** Returns whether `kv certs create` has made this `gateway.crt`. */
export function isOwnGateway(cert: string | undefined): boolean {
  return cert !== undefined && certificatesIn('gateway.crt', cert)[0]!.subject === gatewaySubject;
}

function certificatesIn(name: string, text: string): X509Certificate[] {
  const [, first = '', ...others] = text.split('-----BEGIN CERTIFICATE-----');
  return read(name, 'whole certificates in PEM form', () =>
    [first, ...others].map((rest) => new X509Certificate(`-----BEGIN CERTIFICATE-----${rest}`)),
  );
}

function read<T>(name: string, expectation: string, parse: () => T): T {
  try {
    return parse();
  } catch {
    throw refused(`${name}: expected ${expectation}`);
  }
}

function refused(problem: string): UsageError {
  return new UsageError(`--renew: ${problem}`);
}
