import { isStandby } from '@kv/membership';

import type { EvidenceCollector } from '../history/evidence.js';
import { keyOfEachPartition } from '../history/partition-of.js';
import type { Probe, Probes } from '../history/probes.js';
import { inUse, type Machine } from '../machines/machine.js';

export interface ServicePorts {
  readonly machines: readonly Machine[];
  readonly evidence: EvidenceCollector;
  readonly probes: Probes;
  readonly partitions: number;
}

/**
 * Checks for full service: no member is gone, all serve and have whole copies, all know each other's
 * addresses, no change is under way, and every owner of every partition accepts a new key. It inspects the
 * machines directly, and does not rely on `kv doctor`.
 * @returns What is missing, or undefined if there is full service.
 */
export async function lackOfService(
  ports: ServicePorts,
  { isProbed }: { readonly isProbed: boolean },
): Promise<string | undefined> {
  const { evidence, probes, partitions } = ports;
  const { members } = evidence.views.newest!;
  const machines = ports.machines.filter(
    ({ id, isGone, isSpare }) => (!isGone && !isSpare) || members.some((member) => member.id === id),
  );
  const unwell = machines.filter(({ isServing, isDoubtful }) => !isServing || isDoubtful);
  if (unwell.length > 0) return `not serving, or not rebuilt: ${unwell.map(textOf).join(', ')}`;
  const hosts = new Set(machines.map(({ host }) => host));
  const astray = machines.find(({ node }) => node!.members().some(({ address }) => !hosts.has(address)));
  if (astray !== undefined) return `${astray.id} looks for a member at an address where none is`;
  if (!isSettled({ machines, evidence })) return 'a change of members has not ended';
  if (!isProbed) return undefined;
  const keys = [...keyOfEachPartition(partitions).values()];
  for (const kind of ['put', 'get', 'delete'] as const) {
    const [failure] = await probes.run(keys.map((key): Probe => ({ kind, key, level: 'all' })));
    if (failure !== undefined) return `${kind} fails: ${failure.message}`;
  }
  return undefined;
}

/** Returns whether every change of members has ended, and all members know that. */
export function isSettled({ machines, evidence }: Pick<ServicePorts, 'machines' | 'evidence'>): boolean {
  const newest = evidence.views.newest!;
  return (
    newest.next === undefined &&
    inUse(machines).every(
      ({ view, isOwner, member }) => view?.epoch === newest.epoch && (isOwner || isStandby(newest, member)),
    )
  );
}

function textOf({ id, node, startFailures }: Machine): string {
  const failure = node === undefined ? (startFailures.at(-1) as Error | undefined) : undefined;
  return failure === undefined ? id : `${id} (${failure.message})`;
}
