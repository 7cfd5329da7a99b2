/** A node's certificates, users and cluster secret, as their files have them now. */
import { BlockingUsersParser, isLoopback, usersFileBytesMax, type UsersParser } from '@kv/access';
import type { SecurityVitals } from '@kv/proto';
import { ReplicaDefinition } from '@kv/proto/internal';
import type { Credentials, ServerTls } from '@kv/streams';

import type { BasePorts } from '../base-ports.js';
import type { Teardown } from '../common/teardown.js';
import { StartFailure } from '../errors.js';
import { clusterSecretLengthMin, reloadedFileBytesMax } from '../limits.js';
import { pathOf } from '../messages/method-path.js';
import { defaults, type NodeOptions } from '../options.js';
import { checkSecurityOptions } from './check-options.js';
import { Gate } from './gate.js';
import { asksForProof, clusterSecretHeader, type Policy } from './identify.js';
import {
  checkReplacement,
  nameRefusal,
  type NodeTls,
  nodeTlsOf,
  proofRefusal,
  trustRefusal,
} from './node-tls.js';
import { keepLoaded, type Reading, type Reloaded, type TextFile } from './reloaded-files.js';

export interface Security {
  readonly isOn: boolean;
  readonly gate: Gate;
  readonly tls: ServerTls | undefined;
  /** The credentials for calls to other members. */
  readonly credentials: Credentials;
  /** @throws StartFailure `usage` if members that are set up like this node would refuse it for ever */
  checkFitsCluster(): void;
  /** @throws StartFailure `usage` if this node's certificate does not name the host of the address */
  checkNames(address: string): void;
  /**
   * Runs `checkFitsCluster` and `checkNames` now, and the same checks for each new certificate. `address` returns where
   * other members call this node. While it returns undefined, the node has no peers to satisfy.
   */
  keepFitting(address: () => string | undefined): void;
  vitals(): SecurityVitals;
}

/** @throws StartFailure `usage` */
export async function openSecurity(
  options: NodeOptions,
  ports: BasePorts,
  teardown: Teardown,
): Promise<Security> {
  checkSecurityOptions(options);
  let memberAddress = (): string | undefined => undefined;
  const { tls, users, secrets } = await loadAll(options, { ...ports, teardown }, (next, current) =>
    checkReplacement({ next, current, address: memberAddress() }, options),
  );
  const isInTransition = options.transition === true;
  const policy: Policy = {
    needsTls: tls !== undefined,
    needsCertificate: options.tlsClientAuth === true,
    users,
    clusterSecrets: secrets,
  };
  const gate = new Gate({ policy, isInTransition }, ports);
  if (users !== undefined) users.onChange = () => gate.checkOpenCalls();
  // Client certificates are never checked against the public authorities, because those sign for anybody.
  const asksForCertificate = options.tlsCaFile !== undefined;
  const checkFitsCluster = (): void =>
    refuseStart(trustRefusal(tls?.current, options) ?? proofRefusal(tls?.current, options));
  const checkNames = (address: string): void => refuseStart(nameRefusal(tls?.current, address));
  return {
    isOn: policy.needsTls || asksForProof(policy),
    gate,
    tls: tls && { material: () => tls.current, asksForCertificate, acceptsPlainText: isInTransition },
    credentials: {
      tls: tls && (() => tls.current),
      mayFallBack: isInTransition,
      guardedPath: secrets && pathOf(ReplicaDefinition, ReplicaDefinition.methods.link),
      headers: secrets && (() => ({ [clusterSecretHeader]: secrets.current[0]! })),
    },
    checkFitsCluster,
    checkNames,
    keepFitting(address) {
      memberAddress = address;
      const now = address();
      if (now === undefined) return;
      checkFitsCluster();
      checkNames(now);
    },
    vitals: () => ({
      exposed: !isLoopback(options.host ?? defaults.host),
      certificateExpiresAtMs: tls?.current.expiresAtMs ?? 0,
      usersDigest: users?.current.digest ?? '',
      transition: isInTransition,
      unprovenCalls: gate.unprovenCalls,
      staleFiles: [tls, users, secrets].flatMap((reloaded) => reloaded?.stale ?? []),
    }),
  };
}

function refuseStart(refusal: string | undefined): void {
  if (refusal !== undefined) throw new StartFailure('usage', refusal);
}

async function loadAll(
  options: NodeOptions,
  { teardown, ...ports }: BasePorts & { readonly teardown: Teardown },
  checkNewTls: (next: NodeTls, current: NodeTls) => void,
) {
  async function load<T>(reading: Reading<T>): Promise<Reloaded<T> | undefined> {
    if (Object.values(reading.paths).every((path) => path === undefined)) return undefined;
    const reloaded = await keepLoaded(reading, ports);
    teardown.defer(() => reloaded.stop());
    return reloaded;
  }
  const usersParser: UsersParser = ports.createUsersParser?.() ?? new BlockingUsersParser();
  if (options.usersFile !== undefined) teardown.defer(() => usersParser.close?.());
  return {
    tls: await load<NodeTls>({
      paths: {
        '--tls-cert': options.tlsCertFile,
        '--tls-key': options.tlsKeyFile,
        '--tls-ca': options.tlsCaFile,
      },
      fileBytesMax: reloadedFileBytesMax,
      parse: async ([cert, key, ca], current) => {
        const next = await nodeTlsOf({ cert, key, ca }, ports.clock.nowMs());
        if (current !== undefined) checkNewTls(next, current);
        return next;
      },
    }),
    users: await load({
      paths: { '--users': options.usersFile },
      fileBytesMax: usersFileBytesMax,
      parse: ([file]) => usersParser.parse(file!),
    }),
    secrets: await load({
      paths: { '--cluster-secret': options.clusterSecretFile },
      fileBytesMax: reloadedFileBytesMax,
      parse: ([file]) => parseSecrets(file!),
    }),
  };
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
