import { X509Certificate } from 'node:crypto';

import { KvError } from '@kv/errors';

export interface Pem {
  /** The option or file that the text came from, for error messages. */
  readonly name: string;
  readonly text: string;
}

const wholeBlock = /-----BEGIN ([A-Z\d ]+)-----((?:(?!-----).)*)-----END \1-----/gs;
/**
 * Matches the remains of a damaged block: a lone BEGIN or END line, a first line that was cut short, or UTF-16 appended to UTF-8.
 */
const partOfBlock = /-(BEGIN|END) |^-{1,5}[A-Z]*\s*$(?![^])|\0/m;
/** A file may hold blocks with these labels in addition to its certificates. */
const otherLabels = /KEY|PARAMETERS|CRL/;

export interface PemCertificate {
  readonly certificate: X509Certificate;
  /** The certificate's PEM block, in the layout that OpenSSL reads. */
  readonly text: string;
}

/**
 * Every certificate of a bundle. OpenSSL would stop without an error at the first one that it cannot read, for example where `cat`
 * has joined a file that lacks its last line break.
 *
 * @throws KvError `invalid-argument` if there is none, or if a part cannot be read
 */
export function certificatesIn(pem: Pem): readonly PemCertificate[] {
  const problem = 'expected whole certificates in PEM form (-----BEGIN CERTIFICATE-----)';
  const blocks = [...pem.text.matchAll(wholeBlock)].filter(([, label]) => !otherLabels.test(label!));
  if (blocks.length === 0) throw refused(pem, problem);
  if (partOfBlock.test(pem.text.replaceAll(wholeBlock, '\n')))
    throw refused(pem, `${problem}, but one is cut short or damaged`);
  return blocks.map(([, label, base64], index) => {
    const text = pemBlock(label!, base64!.replaceAll(/\s/g, ''));
    try {
      return { certificate: new X509Certificate(text), text };
    } catch (cause) {
      throw refused(pem, `${problem}, but number ${index + 1} cannot be read`, cause);
    }
  });
}

export function pemBlock(label: string, base64: string): string {
  return `-----BEGIN ${label}-----\n${base64.replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;
}

export function refused({ name }: Pick<Pem, 'name'>, problem: string, cause?: unknown): KvError {
  return new KvError('invalid-argument', `${name}: ${problem}`, { cause });
}
