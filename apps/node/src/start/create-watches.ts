import { Notifier, Watches } from '@kv/replication';

import { streamRefusal } from '../membership/liveness/stream-refusal.js';
import type { NodeParts, Sources } from '../server/parts.js';
import type { NodeComposition, NodeWatchesPorts } from '../simulator-hooks.js';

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
    refusal: () => membership.rules.refusalOf('updates') ?? streamRefusal(parts),
  };
  const watches = new Watches(watchesPorts?.(ports) ?? ports);
  views.listen({ onView: () => watches.onView() });
  const endWatches = (): void => {
    watches.close();
    notifier.close();
  };
  return { notifier, watches, endWatches };
}
