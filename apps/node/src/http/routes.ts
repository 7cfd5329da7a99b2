import type { Right } from '@kv/access';
import type { Overview, PartitionCounts, Ring, UserView } from '@kv/console';
import { counting, judgeQuorums, type ReplicaSets, replicaSetsOf, type Standings } from '@kv/membership';

import { latencyBoundsMs } from '../monitoring/call-meter.js';
import { metricsContentType } from '../monitoring/metrics.js';
import { awaitsRebuild } from '../epochs/damaged-copies.js';
import { isRebuilt } from '../monitoring/rebuilt.js';
import { isSafeToRestart } from '../monitoring/safe-to-restart.js';
import { standingsIn, type Survey } from '../monitoring/survey.js';
import type { Clock, Logger } from '../ports.js';
import { userNameOf } from '../security/identify.js';
import type { NodeParts } from '../server/parts.js';
import type { CallContext, NodeServices } from '../transport.js';
import { createDoctor } from './findings.js';
import { json, type Route, type Routes, type StaticFile, text } from './http.js';
import { keyRoutes } from './key-routes.js';
import { listRoute } from './list-route.js';
import { nodeView } from './node-view.js';
import { queueRoutes } from './queue-routes.js';
import { usageRoutes } from './usage-routes.js';
import type { UserReads } from './user-reads.js';

export interface RouteSources {
  readonly parts: Pick<NodeParts, 'identity' | 'engine' | 'epochs' | 'views' | 'heartbeat'>;
  readonly services: NodeServices;
  readonly survey: Survey;
  readonly reads: UserReads;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly files: ReadonlyMap<string, StaticFile>;
  readonly isServing: () => boolean;
  readonly metrics: (context: CallContext) => Promise<string>;
}

/** Creates all routes of the HTTP port. The health checks need no token, so they say yes or no and nothing else. */
export function createRoutes({
  parts,
  services,
  survey,
  reads,
  clock,
  logger,
  files,
  isServing,
  metrics,
}: RouteSources): Routes {
  const diagnose = createDoctor(reads);
  return {
    '/healthz': get('health', () => text('ok')),
    '/readyz': get('health', () => (isServing() ? text('ready') : text('not serving', 503))),
    '/rebuilt': get('health', () => {
      if (!isServing()) return text('not serving', 503);
      const { isAdmitted, isRebuilding, refused } = parts.heartbeat();
      // Refused partitions wait for an operator, and a Service must not drop the only node meanwhile.
      const isWaiting =
        refused === undefined ? isRebuilding : awaitsRebuild(parts.epochs.current, parts.engine);
      return isRebuilt(parts.views, { isAdmitted, isRebuilding: isWaiting })
        ? text('rebuilt')
        : text('waiting for data', 503);
    }),
    '/safe-to-restart': get('health', async () => {
      const surveyed = await survey.take();
      return isSafeToRestart({ self: parts.views.self, sets: replicaSetsOf(parts.views.view) }, surveyed)
        ? text('safe')
        : text('not safe: without this node some keys have no quorum', 503);
    }),
    '/metrics': get('metrics', async (_, context) => ({
      status: 200,
      headers: { 'content-type': metricsContentType },
      body: await metrics(context),
    })),
    '/api/ring': get('describe', () => json({ owners: parts.epochs.current.placement.lists } satisfies Ring)),
    '/api/overview': get('vitals', async (_, context) => {
      const { clusterId, id: self } = parts.identity;
      const surveyed = await survey.take();
      const described = await services.cluster.describe({}, context);
      const { starting, ...diagnosis } = await diagnose(described, surveyed, context);
      const { epoch } = parts.views.view;
      return json({
        epoch,
        clusterId,
        self,
        nowMs: clock.nowMs(),
        latencyBoundsMs,
        ...diagnosis,
        nodes: surveyed.map((member) => nodeView(member, starting)),
        partitions: partitionCounts(replicaSetsOf(parts.views.view), standingsIn(surveyed)),
        user: userView(context),
      } satisfies Overview);
    }),
    '/api/list': listRoute(services.kv, logger),
    ...keyRoutes(services),
    ...usageRoutes(services),
    ...queueRoutes(reads),
    ...Object.fromEntries([...files].map(([path, file]) => [path, fileRoute(file)])),
  };
}

function partitionCounts(sets: ReplicaSets, standings: Standings): PartitionCounts {
  const { partitions } = judgeQuorums(sets, standings);
  return {
    withoutQuorum: partitions.filter((state) => state !== 'present').length,
    lackingCopy: sets.owners.filter((owners, each) => counting(owners, each, standings).length < sets.copies)
      .length,
  };
}

function userView({ principal }: CallContext): UserView | undefined {
  const who = principal?.identity();
  if (who?.kind !== 'user' || userNameOf(who) === undefined) return undefined;
  const prefixes = (right: Right) =>
    who.grants.prefixes(right).map((prefix) => Buffer.from(prefix).toString());
  return { name: who.name, read: prefixes('read'), write: prefixes('write'), admin: prefixes('admin') };
}

function get(action: Route['action'], answer: Route['answer']): Route {
  return { method: 'GET', action, answer };
}

function fileRoute({ type, plain, gzipped }: StaticFile): Route {
  return get('console', ({ header }) =>
    /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(header('accept-encoding') ?? '')
      ? { status: 200, headers: { 'content-type': type, 'content-encoding': 'gzip' }, body: gzipped }
      : { status: 200, headers: { 'content-type': type }, body: plain },
  );
}
