/** Certificates of any shape, also wrong ones, written in DER (RFC 5280) without the library that the kv command uses. */
import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto';

export const dayMs = 86_400_000;

export interface Certificate {
  /** The certificate in PEM form. `key` is in PEM form too. */
  readonly cert: string;
  readonly key: string;
  readonly subject: Buffer;
  readonly privateKey: KeyObject;
  readonly expiresAtMs: number;
}

export interface CertificateOptions {
  /** Default: it signs itself. */
  readonly issuer?: Certificate;
  readonly isAuthority?: boolean;
  /** How many intermediates may follow an authority. */
  readonly pathLength?: number;
  readonly unit?: string;
  /** Default: it names no purpose, and so has all. */
  readonly purposes?: readonly ('server' | 'client')[];
  /** Default: the address 127.0.0.1. */
  readonly hostName?: string;
  /** The start of the validity, relative to now. */
  readonly beginsInMs?: number;
  readonly endsInMs?: number;
}

export function makeCertificate(name: string, options: CertificateOptions = {}): Certificate {
  const { issuer, unit, beginsInMs = -10 * dayMs, endsInMs = 100 * dayMs } = options;
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const field = (id: string, text: string) => der(0x31, sequence(oid(id), der(0x0c, Buffer.from(text))));
  const subject = sequence(...(unit === undefined ? [] : [field('55040b', unit)]), field('550403', name));
  const nowMs = Math.floor(Date.now() / 1_000) * 1_000;
  const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'));
  const signed = sequence(
    der(0xa0, der(0x02, Buffer.of(2))),
    der(0x02, Buffer.of(1), randomBytes(8)),
    ecdsaWithSha256,
    issuer?.subject ?? subject,
    sequence(time(nowMs + beginsInMs), time(nowMs + endsInMs)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensionsOf(options))),
  );
  const signature = sign('sha256', signed, issuer?.privateKey ?? privateKey);
  const whole = sequence(signed, ecdsaWithSha256, der(0x03, Buffer.of(0), signature));
  const lines = whole.toString('base64').replaceAll(/.{1,64}/g, '$&\n');
  return {
    cert: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    ...{ subject, privateKey, expiresAtMs: nowMs + endsInMs },
  };
}

function extensionsOf({ isAuthority = false, pathLength, purposes, hostName }: CertificateOptions): Buffer[] {
  const extension = (id: string, ...parts: Buffer[]) => sequence(oid(id), der(0x04, sequence(...parts)));
  const limit = pathLength === undefined ? [] : [der(0x02, Buffer.of(pathLength))];
  const host = hostName === undefined ? der(0x87, Buffer.of(127, 0, 0, 1)) : der(0x82, Buffer.from(hostName));
  const usages = purposes?.map((purpose) => oid(`2b0601050507030${purpose === 'server' ? 1 : 2}`));
  return [
    isAuthority ? extension('551d13', der(0x01, Buffer.of(0xff)), ...limit) : extension('551d11', host),
    ...(usages === undefined ? [] : [extension('551d25', ...usages)]),
  ];
}

function der(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), content]);
}

const sequence = (...parts: Buffer[]): Buffer => der(0x30, ...parts);
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));
const time = (atMs: number): Buffer =>
  der(0x17, Buffer.from(new Date(atMs).toISOString().replaceAll(/^\d\d|[-:T]|\.\d+/g, '')));
