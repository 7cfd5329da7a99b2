import type { Overview, Ring } from '@kv/console';

import { latencyBoundsMs } from '../monitoring/call-meter.js';
import { metricsContentType } from '../monitoring/metrics.js';
import { isSafeToRestart } from '../monitoring/safe-to-restart.js';
import type { Survey } from '../monitoring/survey.js';
import type { NodeParts } from '../node-parts.js';
import type { Clock } from '../ports.js';
import type { CallContext, NodeServices } from '../transport.js';
import { json, type Route, type Routes, type StaticFile, text } from './http.js';
import { keyRoutes } from './key-routes.js';
import { nodeView } from './node-view.js';

export interface RouteSources {
  readonly parts: Pick<NodeParts, 'identity' | 'epochs' | 'views'>;
  readonly services: NodeServices;
  readonly survey: Survey;
  readonly clock: Clock;
  readonly files: ReadonlyMap<string, StaticFile>;
  readonly isServing: () => boolean;
  readonly metrics: (context: CallContext) => Promise<string>;
}

/** Everything that the HTTP port answers. Strangers get the answers about health, so these say yes or no and nothing else. */
export function createRoutes({
  parts,
  services,
  survey,
  clock,
  files,
  isServing,
  metrics,
}: RouteSources): Routes {
  return {
    '/healthz': get('health', () => text('ok')),
    '/readyz': get('health', () => (isServing() ? text('ready') : text('not serving', 503))),
    '/safe-to-restart': get('health', async () =>
      isSafeToRestart(parts.epochs.current.placement, await survey.take())
        ? text('safe')
        : text('not safe: without this node some keys have no quorum', 503),
    ),
    '/metrics': get('metrics', async (_, context) => ({
      status: 200,
      headers: { 'content-type': metricsContentType },
      body: await metrics(context),
    })),
    '/api/ring': get('describe', () => json({ owners: parts.epochs.current.placement.lists } satisfies Ring)),
    '/api/overview': get('vitals', async () => {
      const { clusterId, id: self } = parts.identity;
      const nodes = (await survey.take()).map(nodeView);
      const { epoch } = parts.views.view;
      return json({
        epoch,
        clusterId,
        self,
        nowMs: clock.nowMs(),
        latencyBoundsMs,
        nodes,
      } satisfies Overview);
    }),
    ...keyRoutes(services),
    ...Object.fromEntries([...files].map(([path, file]) => [path, fileRoute(file)])),
  };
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
