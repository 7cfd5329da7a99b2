import type { Action } from '@kv/access';
import { ClusterDefinition, KVDefinition, partsOfSessionRequest } from '@kv/proto';
import { ReplicaDefinition } from '@kv/proto/internal';
import { HealthDefinition, HealthServiceImpl, type HealthState } from 'nice-grpc-server-health';

import {
  healthRequestBytesMax,
  linkCallsMax,
  publicRequestBytesMax,
  requestBytesMax,
  sessionOperationsMax,
  sessionPartOperationsMax,
} from '../limits.js';
import { pathOf } from '../messages/method-path.js';
import type { Logger } from '../ports.js';
import type { Gate } from '../security/gate.js';
import type { NodeServices } from '../transport.js';
import { guarded, type NodeMethod } from './guarded-method.js';
import { LinkSession } from './link-session.js';
import { reflectionMethods } from './reflection.js';
import type { ServedMethod } from '@kv/streams';
import { method, singleOperation, singleOperations } from './single-call.js';
import { streamedSession } from './streamed-session.js';

/** Every method of the node, by path, such as `/kv.v1.KV/Session`. */
export function servedMethods(
  { kv, cluster, replica }: NodeServices,
  { healthState, logger, gate }: { healthState: HealthState; logger: Logger; gate?: Gate | undefined },
): ReadonlyMap<string, ServedMethod> {
  const { touch, range, scan, session } = KVDefinition.methods;
  const { describe, status, vitals, explain, change } = ClusterDefinition.methods;
  const { check, watch } = HealthDefinition.methods;
  const health = HealthServiceImpl(healthState);
  const client = streamedSession(kv.session, {
    requestBytesMax: publicRequestBytesMax,
    underWayMax: sessionOperationsMax,
  });
  const link = streamedSession((ports) => new LinkSession({ ...ports, replica, logger }), {
    requestBytesMax,
    underWayMax: linkCallsMax,
  });
  const partsOf = (message: Buffer) => partsOfSessionRequest(message, sessionPartOperationsMax);
  const small = { requestBytesMax: healthRequestBytesMax };
  const methods: readonly (readonly [path: string, Action, NodeMethod])[] = [
    ...singleOperations.map(
      (name) => [pathOf(KVDefinition, KVDefinition.methods[name]), name, singleOperation(kv, name)] as const,
    ),
    [pathOf(KVDefinition, touch), 'touch', method(touch, kv.touch)],
    [pathOf(KVDefinition, range), 'range', method(range, kv.range)],
    [pathOf(KVDefinition, scan), 'scan', method(scan, kv.scan)],
    [pathOf(KVDefinition, KVDefinition.methods.watch), 'watch', method(KVDefinition.methods.watch, kv.watch)],
    [pathOf(KVDefinition, session), 'session', { ...client, partsOf }],
    [
      pathOf(ClusterDefinition, describe),
      'describe',
      { ...method(describe, cluster.describe), isAnsweredWhenFull: true },
    ],
    [pathOf(ClusterDefinition, status), 'status', method(status, cluster.status)],
    [pathOf(ClusterDefinition, vitals), 'vitals', method(vitals, cluster.vitals)],
    [pathOf(ClusterDefinition, explain), 'explain', method(explain, cluster.explain)],
    [pathOf(ClusterDefinition, change), 'change', method(change, cluster.change)],
    [pathOf(ReplicaDefinition, ReplicaDefinition.methods.link), 'link', { ...link, isSelfLimiting: true }],
    [pathOf(HealthDefinition, check), 'health', { ...method(check, health.check as never), ...small }],
    [pathOf(HealthDefinition, watch), 'health', { ...method(watch, health.watch as never), ...small }],
    ...reflectionMethods().map(([path, reflection]) => [path, 'reflection', reflection] as const),
  ];
  return new Map(methods.map(([path, action, each]) => [path, guarded(each, action, gate)]));
}
