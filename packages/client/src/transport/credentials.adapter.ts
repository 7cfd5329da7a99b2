import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import { checkNames, savedText } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { type Credentials, looksLikeSecret, type Pem, type TlsMaterial, tlsMaterialOf } from '@kv/streams';

import { checkedText } from '../arguments/checks.js';
import { tlsOptionNames } from '../arguments/option-names.js';
import type { SecurityOptions, TlsOptions } from '../options.js';

/** Checks the `tls` and `token` options, and reads the TLS files. @throws KvError `invalid-argument`, or TypeError */
export function credentialsOf({ tls = false, token }: SecurityOptions): Credentials {
  const sent = token === undefined ? {} : { authorization: `Bearer ${checkedToken(token)}` };
  const headers = () => sent;
  if (tls === false) return { headers };
  const options = tls === true ? {} : checkNames(tls, tlsOptionNames);
  const serverName =
    options.serverName === undefined ? undefined : checkedText(options.serverName, 'tls.serverName');
  return { headers, serverName, tls: renewedMaterial(options) };
}

/**
 * Returns a function that reads the files for each new connection, and builds the material again if they have changed. Building it blocks
 * the event loop, and a client connects again and again while a node is down.
 */
function renewedMaterial(options: TlsOptions): () => TlsMaterial {
  const read = () => ({ ca: pemOf(options, 'ca'), cert: pemOf(options, 'cert'), key: pemOf(options, 'key') });
  let usedPems = read();
  let material = tlsMaterialOf(usedPems, { purpose: 'client' });
  return () => {
    try {
      const pems = read();
      // Without `ca` the process's default authorities apply, and the application may have replaced them.
      if (pems.ca === undefined || !isDeepStrictEqual(pems, usedPems))
        material = tlsMaterialOf(pems, { purpose: 'client' });
      usedPems = pems;
    } catch {
      // A certificate and its key are replaced one after the other, so the last matching pair is used meanwhile.
    }
    return material;
  };
}

/** Trims the token, since one that was read from a file ends with a line break. The error never shows the token. */
function checkedToken(token: string): string {
  const trimmed = checkedText(token, 'token').trim();
  if (/^[!-~]{1,1024}$/.test(trimmed)) return trimmed;
  throw new KvError('invalid-argument', 'token: expected a single word, as `kv users add` printed it');
}

function pemOf(options: TlsOptions, part: 'ca' | 'cert' | 'key'): Pem | undefined {
  const name = `tls.${part}`;
  const content = options[part];
  const path = options[`${part}File`];
  if (content !== undefined && path !== undefined) {
    throw new KvError('invalid-argument', `${name} and ${name}File: give only one of them`);
  }
  if (content !== undefined) return { name, text: savedText(Buffer.from(content), name) };
  return path === undefined ? undefined : readPem(checkedText(path, `${name}File`), `${name}File`);
}

function readPem(path: string, option: string): Pem {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    // A key that was given instead of its path must not reach a log.
    const file = looksLikeSecret(path) ? `the file that ${option} names` : path;
    const problem = path.includes('-----BEGIN')
      ? 'a path is needed, not PEM'
      : `${file} cannot be read (${String(code)})`;
    throw new KvError('invalid-argument', `tls: ${problem}`);
  }
  return { name: path, text: savedText(bytes, path) };
}
