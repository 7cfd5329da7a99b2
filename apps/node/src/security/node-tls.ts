/**
 * A node's own certificate, and why members that are set up like this node would refuse it. A refused server is never told the reason,
 * so each node checks itself. Each `…Refusal` gives a sentence, or undefined if there is no reason.
 */
import { memberUnit } from '@kv/access';
import {
  type Distrust,
  nameProblem,
  parseEndpoint,
  type TlsMaterial,
  tlsMaterialOf,
  trialHandshake,
  unitsOf,
} from '@kv/streams';

import type { SecurityOptions } from '../options.js';

export interface NodeTls extends TlsMaterial {
  /** The result of a trial handshake with this certificate. It is undefined without `--tls-ca`. */
  readonly distrust: Distrust | undefined;
}

/** @throws KvError `invalid-argument` for files that no node can use */
export async function nodeTlsOf(files: Parameters<typeof tlsMaterialOf>[0], nowMs: number): Promise<NodeTls> {
  const material = tlsMaterialOf(files, { purpose: 'server', nowMs });
  return { ...material, distrust: files.ca && (await trialHandshake(material)) };
}

export function trustRefusal(tls: NodeTls | undefined, options: SecurityOptions): string | undefined {
  const { asServer, asClient } = tls?.distrust ?? {};
  if (asServer !== undefined)
    return `--tls-cert: members would not trust this certificate (${asServer}): it needs a chain up to an authority of --tls-ca, with its intermediates after it in its file`;
  if (asClient !== undefined && options.tlsClientAuth === true)
    return `--tls-cert: with --tls-client-auth members call each other with this certificate, and it is not valid for clients (${asClient}): its extended key usage needs clientAuth`;
  return undefined;
}

export function proofRefusal(tls: NodeTls | undefined, options: SecurityOptions): string | undefined {
  const { usersFile, tlsClientAuth, clusterSecretFile, transition } = options;
  const isAsked = usersFile !== undefined || tlsClientAuth === true;
  // In transition the proof may come with a later restart. Until then `kv doctor` counts the members' calls as unproven.
  if (!isAsked || clusterSecretFile !== undefined || transition === true || isOfMember(tls)) return undefined;
  return `members have to prove themselves, too: give --cluster-secret FILE, or --tls-ca and a --tls-cert with OU=${memberUnit} that is valid for servers and clients`;
}

export function nameRefusal(tls: NodeTls | undefined, address: string): string | undefined {
  const host = parseEndpoint(address)?.host;
  const problem = tls === undefined || host === undefined ? undefined : nameProblem(tls, host);
  return (
    problem &&
    `--tls-cert: members call this node at ${address}, and would refuse its certificate: ${problem}`
  );
}

interface Replacement {
  readonly current: NodeTls;
  readonly next: NodeTls;
  /** The address at which other members call this node, or undefined if it has no peers. */
  readonly address: string | undefined;
}

/**
 * A node that is alone may have its certificate from one authority and its clients' from another. There only a new certificate is
 * refused that `--tls-ca` does not trust, while it trusted the old one.
 *
 * @throws Error if new connections would fail with the changed files
 */
export function checkReplacement({ current, next, address }: Replacement, options: SecurityOptions): void {
  const isAlone = address === undefined;
  const isSameCertificate = next.certificate?.fingerprint256 === current.certificate?.fingerprint256;
  if (isAlone && (isSameCertificate || trustRefusal(current, options) !== undefined)) return;
  const refusal =
    trustRefusal(next, options) ??
    (isAlone ? undefined : (proofRefusal(next, options) ?? nameRefusal(next, address)));
  if (refusal !== undefined) throw new Error(refusal);
}

function isOfMember(tls: NodeTls | undefined): boolean {
  if (tls?.distrust === undefined || tls.distrust.asClient !== undefined) return false;
  return unitsOf(tls.certificate!).includes(memberUnit);
}
