import { KvError } from '@kv/errors';
import { Notifier, Watches } from '@kv/replication';

import type { NodeComposition, NodeWatchesPorts } from '../simulator-hooks.js';
import type { NodeParts, Sources } from './parts.js';

type WatchSources = Sources<'peers' | 'health' | 'coordinator'>;

/** Creates the watches that this node serves, and the notifier that reports its changes to the watches of all nodes. */
export function createWatches(
  parts: WatchSources,
  { watchesPorts }: NodeComposition,
): Pick<NodeParts, 'notifier' | 'watches' | 'endWatches'> {
  const { views, peers, membership, coordinator, timers } = parts;
  const notifier = new Notifier(parts);
  const ports: NodeWatchesPorts = {
    ...{ coordinator, timers },
    askForNotices: async (member, request, timeoutMs) =>
      member === views.self
        ? { ...(await notifier.answer(request)), epoch: views.epoch }
        : peers.askForNotices(member, request, timeoutMs),
    silentMembers: () => peers.failing(),
    epoch: () => views.epoch,
    refusal: () => membership.rules.refusalOf('updates') ?? clockRefusal(parts) ?? cutOffRefusal(parts),
  };
  const watches = new Watches(watchesPorts?.(ports) ?? ports);
  views.listen({ onView: () => watches.onView() });
  const endWatches = (): void => {
    watches.close();
    notifier.close();
  };
  return { notifier, watches, endWatches };
}

/** A node that is cut off refuses watches. They would wait for their sources in vain, before the client tried another node (rule 59). */
function cutOffRefusal({ health }: WatchSources): KvError | undefined {
  return health.sickness === 'cut-off'
    ? new KvError('unavailable', 'this node is cut off from its peers')
    : undefined;
}

/** A mark names a time, so it needs a clock that the peers have confirmed, as a timestamp does (rule 43). */
function clockRefusal({ clockFence, membership }: WatchSources): KvError | undefined {
  if (clockFence.verdict() !== 'ok')
    return new KvError('unavailable', "this node's clock jumped, or disagrees with the other nodes' clocks");
  return membership.isAdmitted()
    ? undefined
    : new KvError('unavailable', 'this node has not heard its peers yet');
}
