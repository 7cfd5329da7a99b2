import type { Version } from '@kv/hlc';
import { statusKeyOf } from '@kv/storage';

import { promised } from '../../src/coordinator/caller.js';
import {
  type CallOptions,
  type CommitRequest,
  type CommitResult,
  type ConsistencyLevel,
  soundDecisions,
  type Update,
  type UpdateRequest,
} from '../../src/index.js';
import { bytes, type ClusterOptions, inTime, type Member, textOf } from './cluster.js';
import { createWatchingCluster } from './watching-cluster.js';

/** A commit in short. A write of `undefined` is a delete. */
export interface Plan {
  readonly checks?: Readonly<Record<string, Version | 'absent'>>;
  readonly writes?: Readonly<Record<string, string | undefined>>;
  readonly ttlMs?: number;
}

export function requestOf({ checks = {}, writes = {}, ttlMs = 0 }: Plan): CommitRequest {
  return {
    checks: Object.entries(checks).map(([key, condition]) => ({ key: bytes(key), condition })),
    writes: Object.entries(writes).map(([key, value]) => ({
      key: bytes(key),
      value: value === undefined ? undefined : bytes(value),
      ttlMs,
    })),
  };
}

/** A commit can stop before a kind of step, or before the deletion of its status. */
type Stop = Update['kind'] | 'deletion';

/** A cluster whose commits can be stopped between their steps. The second member coordinates them, and the first keeps the queues. */
export async function createCommittingCluster(options: ClusterOptions & { readonly stepMs?: number } = {}) {
  const steps: UpdateRequest[] = [];
  let gate: { readonly kind: Stop; readonly opened: Promise<void>; passing: number } | undefined;
  const cluster = await createWatchingCluster({
    ...options,
    decisions: {
      ...soundDecisions,
      runStep: async (step, submit) => {
        steps.push(step);
        if (step.update.kind === gate?.kind && gate.passing-- <= 0) await gate.opened;
        const { stepMs } = options;
        if (stepMs !== undefined && ['prepare', 'confirm', 'decide'].includes(step.update.kind))
          await new Promise<void>((resolve) => cluster.timers.after(stepMs, resolve));
        const result = await submit(step);
        if (step.update.kind === 'settle' && gate?.kind === 'deletion') await gate.opened;
        return result;
      },
    },
  });
  const [a, b, c] = cluster.members as [Member, Member, Member];
  const send = (request: CommitRequest, call: CallOptions = {}): Promise<CommitResult> =>
    promised((caller) => b.coordinator.submit.commit(request, call, caller), call.signal);

  /** Stops the steps of this kind, and returns the function that lets them go on. With `keepsHeld`, only later steps do. */
  function holdSteps(kind: Stop, passing = 0) {
    const { promise: opened, resolve }: PromiseWithResolvers<void> = Promise.withResolvers();
    gate = { kind, passing, opened };
    return ({ keepsHeld = false } = {}): void => {
      if (gate?.opened === opened) gate = undefined;
      if (!keepsHeld) resolve();
    };
  }

  /**
   * Begins a commit that stops before its steps of this kind. Unless it is resumed, its coordinator seems to have vanished.
   *
   * @param passing the number of such steps that are let through first
   */
  async function stopBefore(kind: Stop, plan: Plan, passing = 0) {
    const open = holdSteps(kind, passing);
    const first = steps.length;
    const result = send(requestOf(plan));
    result.catch(() => undefined);
    // This is long enough for the third owner to get its copies.
    await cluster.pass(30);
    open({ keepsHeld: true });
    const { id } = steps[first]!.update as Update & { kind: 'prepare' };
    const resume = async (): Promise<CommitResult> => {
      open();
      await cluster.pass(30);
      return inTime(cluster, result);
    };
    return { result, resume, statusKey: statusKeyOf(id) };
  }

  async function get(key: string, consistency: ConsistencyLevel = 'quorum'): Promise<string | undefined> {
    const read = await inTime(cluster, c.coordinator.get({ key: bytes(key), consistency }));
    return read.found ? textOf(read.value) : undefined;
  }

  return {
    ...cluster,
    ...{ a, b, c, steps, send, holdSteps, stopBefore, get },
    commit: (plan: Plan) => inTime(cluster, send(requestOf(plan))),
    /** Returns the number of intents and committed statuses on each member. */
    unsettled: () => cluster.members.map(({ engine }) => engine.stats().unsettled),
  };
}

export type CommittingCluster = Awaited<ReturnType<typeof createCommittingCluster>>;
