import type { KvClient } from '@kv/client';
import type { Remedy } from '@kv/doctor';
import { roleOf } from '@kv/membership';

import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import type { EvidenceCollector } from '../history/evidence.js';
import { largestLimitOf, type Machine } from '../machines/machine.js';
import { waitUntil } from '../runner/start-and-stop.js';
import type { World } from '../world/world.js';

/** The means that the operator has during one call. */
export interface Means {
  /** Returns false while too little is lost for a recovery. By default a recovery is always allowed. */
  readonly mayRecover?: () => boolean;
  /** If false, an owner gets more memory only when no spare machine is left. The default is true. */
  readonly hasMemory?: boolean;
  /** Is called just before a recovery begins. */
  readonly onRecover?: () => void;
}

export interface Site extends Means {
  readonly world: World;
  readonly client: KvClient;
  readonly machines: readonly Machine[];
  readonly evidence: EvidenceCollector;
  readonly bug: DeliberateBug | undefined;
}

/** Carries out a remedy. It may return a promise, which rejects if the cluster refuses. */
export type Deed = () => unknown;

/** How long the operator watches a node start, or a newcomer enter, before asking doctor again. */
const patienceMs = 5_000;

const memoryGrowth = 1.5;

/**
 * Returns the deed that carries out a remedy, or undefined if that is not possible. The operator gives up
 * only machines that are gone.
 */
export function deedFor(remedy: Remedy, site: Site): Deed | undefined {
  const { client, machines, evidence, mayRecover = () => true, hasMemory = true } = site;
  const machine = machines.find(({ id, isSpare }) => 'id' in remedy && id === remedy.id && !isSpare);
  const spare = machines.find(({ id, isSpare }) => isSpare && !isListed(id, site));
  switch (remedy.action) {
    case 'start':
      return machine?.isGone === false && machine.process === undefined ? () => machine.start() : undefined;
    case 'remove':
      return machine?.isGone === true ? () => client.changeMembers({ remove: [machine.id] }) : undefined;
    case 'replace':
      return machine?.isGone === true && spare !== undefined
        ? () => replace(machine, spare, site)
        : undefined;
    case 'recover':
      return mayRecover() ? () => recover(site) : undefined;
    case 'add-memory':
      return machine?.isGone === false && (hasMemory || spare === undefined || !machine.isOwner)
        ? () => addMemory(machine, site)
        : undefined;
    case 'add-node':
      return spare !== undefined && evidence.views.newest!.next === undefined
        ? () => enter(spare, site)
        : undefined;
    case 'wait':
      return () => undefined;
  }
}

function isListed(id: string, { evidence }: Site): boolean {
  return evidence.views.newest!.members.some((member) => member.id === id);
}

async function replace(old: Machine, spare: Machine, site: Site): Promise<void> {
  try {
    await site.client.changeMembers({ add: { id: spare.id, address: spare.host }, remove: [old.id] });
  } finally {
    // The answer may be lost although the change was decided.
    if (isListed(spare.id, site)) await enter(spare, site);
  }
}

async function enter(spare: Machine, { world, machines, evidence }: Site): Promise<void> {
  spare.join({ memoryBytesMax: largestLimitOf(machines) });
  const hasEntered = (): boolean => roleOf(evidence.views.newest!, spare.member) === 'active';
  await waitUntil(hasEntered, { withinMs: patienceMs, world });
}

/** Recovers as `kv recover` does: the operator reads the plan of a dry run, and agrees to it. */
async function recover({ client, machines, evidence, bug, onRecover }: Site): Promise<void> {
  const plan = await client.changeMembers({ recover: true, dryRun: true });
  const alive = machines.find(({ id, isGone, isSpare }) => plan.lost.includes(id) && !isGone && !isSpare);
  if (alive !== undefined) throw new Error(`it would give up ${alive.id}, which is not gone`);
  evidence.views.recoveryAnnounced(bug?.announcement?.(plan) ?? plan);
  onRecover?.();
  await client.changeMembers({ recover: true, remove: plan.lost });
}

async function addMemory(machine: Machine, { world }: Site): Promise<void> {
  await machine.restartWith({ memoryBytesMax: Math.ceil(machine.memoryBytesMax * memoryGrowth) });
  await waitUntil(() => machine.isServing, { withinMs: patienceMs, world });
}
