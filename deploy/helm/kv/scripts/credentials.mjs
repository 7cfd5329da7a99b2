/** Makes the content of the chart's Secrets with `kv`. Certificates have the keys that cert-manager uses. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { namespace, readSecret } from './kubernetes.mjs';

const { NAME: name } = process.env;

/** The users that the chart needs. The prefix '' is every key, and the metrics need no right. */
const rightsOfUsers = {
  admin: ['--admin', ''],
  app: ['--read', '', '--write', ''],
  backup: ['--read', ''],
  metrics: [],
};

export function newAuthority() {
  const { kv, read } = directoryWith({});
  kv('certs', 'create', '.');
  return { 'tls.crt': read('ca.crt'), 'tls.key': read('ca.key') };
}

/** Returns the Secrets of the nodes and the gateway by their names. The gateway's certificate names no node, so it cannot pose as one. */
export async function newCertificates() {
  const authority = await readSecret(`${name}-ca`);
  if (authority === undefined) {
    throw new Error(
      `The Secret ${name}-ca is missing, so no certificate can be made. Restore it, or set tls.existingSecret. ` +
        `For a new authority, delete the Secrets ${name}-node-tls, ${name}-gateway-tls and ${name}-app.`,
    );
  }
  const { kv, read } = directoryWith({ 'ca.crt': authority['tls.crt'], 'ca.key': authority['tls.key'] });
  const inDomains = (service) =>
    ['', '.svc', '.svc.cluster.local'].map((end) => `${service}.${namespace()}${end}`);
  const hosts = [name, ...inDomains(name), ...inDomains(`*.${name}-nodes`)];
  const gatewayHosts = [`${name}-redis`, ...inDomains(`${name}-redis`)];
  kv('certs', 'create', '.', '--renew', '--hosts', hosts.join(), '--gateway-hosts', gatewayHosts.join());
  const secretOf = (use) => ({
    'tls.crt': read(`${use}.crt`),
    'tls.key': read(`${use}.key`),
    'ca.crt': read('ca.crt'),
  });
  return { [`${name}-node-tls`]: secretOf('node'), [`${name}-gateway-tls`]: secretOf('gateway') };
}

/** The users file and its tokens share a Secret, so that an interrupted run cannot store one without the other. */
export function newUsers() {
  const { kv, read } = directoryWith({});
  const tokens = Object.entries(rightsOfUsers).map(([user, rights]) => [
    `${user}-token`,
    kv('users', 'add', 'users.yaml', user, ...rights).trim(),
  ]);
  return { ...Object.fromEntries(tokens), 'users.yaml': read('users.yaml') };
}

/** Returns the means to run `kv` in a new directory that holds these files. */
export function directoryWith(files) {
  const cwd = mkdtempSync(join(tmpdir(), 'kv-'));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text, { mode: 0o600 });
  return {
    kv: (...args) => execFileSync('kv', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: Infinity }),
    read: (file) => readFileSync(join(cwd, file), 'utf8'),
  };
}
