/** Observes a cluster in which nothing is broken, and reports whatever a node or a client takes for a fault. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import type { KvClient, RetryEvent } from '@kv/client';

import type { ConnectPorts } from '../machines/connect-client.js';

export interface Observing {
  readonly report: (incident: string) => void;
  readonly signal: AbortSignal;
}

const lookEveryMs = 10;

export async function holdLockAndWatch(
  client: KvClient,
  { name, prefix }: { readonly name: string; readonly prefix: string },
  { report, signal }: Observing,
): Promise<void> {
  const lock = await client
    .lock(`lock of ${name}`)
    .catch((error: unknown) => report(`${name} got no lock: ${String(error)}`));
  lock?.signal.addEventListener('abort', () =>
    report(`${name} lost its lock: ${String(lock.signal.reason)}`),
  );
  const follow = async (): Promise<void> => {
    for await (const event of client.watch({ prefix, signal }))
      if (event.type === 'stale') report(`the watch of ${name} went stale: ${event.error.message}`);
  };
  follow().catch((error: unknown) => report(`the watch of ${name} failed: ${String(error)}`));
}

/**
 * Reports each running node that a client, a peer or the node itself takes for sick. A read or a ticket request may leave a near node
 * that is only busy, because a client cannot tell that from a stall in time, and neither writes anything. Beside large values a write may leave too.
 */
export async function observeHealth(
  { world, machines }: Pick<ConnectPorts, 'world' | 'machines'>,
  { report, signal }: Observing,
  { hasLargeValues = false }: { readonly hasLargeValues?: boolean } = {},
): Promise<void> {
  const live = machines.filter(({ node }) => node !== undefined);
  const onRetry = (event: unknown): void => {
    const { kind, endpoint, error } = event as RetryEvent;
    const machine = live.find(({ host }) => host === endpoint);
    const isDetour = (kind !== 'write' || hasLargeValues) && error.message.includes('the node has stalled');
    if (machine !== undefined && error.reason === 'node-silent' && !isDetour)
      report(`a client took node ${machine.id} for silent, and gave up a ${kind}`);
  };
  subscribe('kv:client:retry', onRetry);
  signal.addEventListener('abort', () => unsubscribe('kv:client:retry', onRetry));
  while (!signal.aborted) {
    for (const { id, health } of live) {
      if (health?.sickness !== undefined) report(`node ${id} took itself for sick: ${health.sickness}`);
      for (const peer of live)
        if (peer.id !== id && health?.isSilent(peer.member) === true)
          report(`node ${id} took node ${peer.id} for silent`);
    }
    await world.sleep(lookEveryMs);
  }
}
