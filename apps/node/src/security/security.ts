/** A node's certificates, users and cluster secret, as their files have them now. */
import { digestOf, memberUnit, parseUsers } from '@kv/access';
import type { SecurityVitals } from '@kv/proto';
import { type Credentials, type ServerTls, type TlsMaterial, tlsMaterialOf } from '@kv/streams';

import { isLoopback } from '../configuration/wildcard.js';
import { StartFailure } from '../errors.js';
import { clusterSecretLengthMin } from '../limits.js';
import { defaults, type NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';
import type { Teardown } from '../teardown.js';
import { checkSecurityOptions } from './check-options.js';
import { Gate } from './gate.js';
import { asksForProof, clusterSecretHeader, type Policy } from './identify.js';
import { type TextFile, type Watched, watchFiles } from './watched-files.js';

export interface Security {
  readonly isOn: boolean;
  readonly gate: Gate;
  readonly tls: ServerTls | undefined;
  /** For calls to other members. */
  readonly credentials: Credentials;
  /** Members that are set up like this one would let it in. */
  readonly canProveMembership: boolean;
  vitals(): SecurityVitals;
}

/** @throws StartFailure `usage` */
export async function openSecurity(
  options: NodeOptions,
  ports: NodePorts,
  teardown: Teardown,
): Promise<Security> {
  checkSecurityOptions(options);
  const { tls, users, secrets } = await watchAll(options, ports, teardown);
  const isInTransition = options.transition === true;
  const policy: Policy = {
    needsTls: tls !== undefined,
    needsCertificate: options.tlsClientAuth === true,
    users,
    clusterSecrets: secrets,
  };
  const gate = new Gate({ policy, isInTransition }, ports);
  // Never against the public authorities: they sign for anybody.
  const asksForCertificate = options.tlsCaFile !== undefined;
  return {
    isOn: policy.needsTls || asksForProof(policy),
    gate,
    tls: tls && { material: () => tls.current, asksForCertificate, acceptsPlainText: isInTransition },
    credentials: {
      tls: tls && (() => tls.current),
      mayFallBack: isInTransition,
      headers: secrets && (() => ({ [clusterSecretHeader]: secrets.current[0]! })),
    },
    canProveMembership:
      !asksForProof(policy) || secrets !== undefined || (asksForCertificate && isOfMember(tls!.current)),
    vitals: () => ({
      exposed: !isLoopback(options.host ?? defaults.host),
      certificateExpiresAtMs: tls === undefined ? 0 : Date.parse(tls.current.certificate!.validTo),
      usersDigest: users?.current.digest ?? '',
      transition: isInTransition,
      unprovenCalls: gate.unprovenCalls,
      staleFiles: [tls, users, secrets].flatMap((watched) => watched?.stale ?? []),
    }),
  };
}

async function watchAll(options: NodeOptions, ports: NodePorts, teardown: Teardown) {
  async function watch<T>(
    paths: Record<string, string | undefined>,
    parse: (files: readonly TextFile[]) => T,
  ): Promise<Watched<T> | undefined> {
    if (Object.values(paths).every((path) => path === undefined)) return undefined;
    const watched = await watchFiles(paths, parse, ports);
    teardown.defer(() => watched.stop());
    return watched;
  }
  return {
    tls: await watch(
      { '--tls-cert': options.tlsCertFile, '--tls-key': options.tlsKeyFile, '--tls-ca': options.tlsCaFile },
      ([cert, key, ca]) => tlsMaterialOf({ cert, key, ca }),
    ),
    users: await watch({ '--users': options.usersFile }, ([file]) => usersOf(file!)),
    secrets: await watch({ '--cluster-secret': options.clusterSecretFile }, ([file]) => parseSecrets(file!)),
  };
}

/** The digest is made here once, and not for each scrape. */
function usersOf(file: TextFile) {
  const byName = parseUsers(file);
  return { byName, digest: digestOf(byName) };
}

function parseSecrets({ name, text }: TextFile): readonly string[] {
  // A comment taken for a secret would be one that anybody can guess.
  const secrets = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const isUsable = (secret: string): boolean =>
    secret.length >= clusterSecretLengthMin && /^[!-~]{1,1024}$/.test(secret);
  if (secrets.length > 0 && secrets.every(isUsable)) return secrets;
  throw new Error(
    `${name}: expected one secret a line, of ${clusterSecretLengthMin} to 1024 ASCII characters without spaces`,
  );
}

function isOfMember({ certificate }: TlsMaterial): boolean {
  return [certificate?.toLegacyObject().subject.OU].flat().includes(memberUnit);
}

/** @throws StartFailure `usage` where the members would refuse each other for ever */
export function requireProofOfMembership({ canProveMembership }: Security): void {
  if (canProveMembership) return;
  throw new StartFailure(
    'usage',
    `members have to prove themselves, too: give --cluster-secret FILE, or --tls-ca and a --tls-cert with OU=${memberUnit}`,
  );
}
