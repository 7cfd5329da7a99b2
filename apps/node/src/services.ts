/** What a node answers, put together from its parts. */
import type { Member } from './cluster/members.js';
import { admissionRetryMs, admittedBytesMax, loopDelayMsMax } from './limits.js';
import { CallMeter } from './monitoring/call-meter.js';
import { createExplainer } from './monitoring/explain.js';
import { meteredServices } from './monitoring/metered-services.js';
import { vitalsOf } from './monitoring/vitals.js';
import type { NodeParts } from './node-parts.js';
import { defaults, type NodeOptions } from './options.js';
import type { NodePorts } from './ports.js';
import type { Security } from './security/security.js';
import { type Admission, createAdmission } from './server/admission.js';
import { createClusterService } from './server/cluster-service.js';
import { createKvService } from './server/kv-service.js';
import { createReplicaService } from './server/replica-service.js';
import type { ClusterService, NodeServices } from './transport.js';
import { softwareVersion } from './version.js';

export interface ServiceSources {
  readonly parts: NodeParts;
  readonly security: Security;
  readonly members: () => readonly Member[];
  /** Takes reads and writes. */
  readonly isServing: () => boolean;
}

export interface Served {
  readonly services: NodeServices;
  /** For the node's own questions, which are not counted as calls. */
  readonly cluster: ClusterService;
  readonly admission: Admission;
  /** Undefined: nobody would look at it. */
  readonly meter: CallMeter | undefined;
}

export function createServices(options: NodeOptions, ports: NodePorts, sources: ServiceSources): Served {
  const { clock, timers, logger, loopDelay } = ports;
  const { parts, members, isServing } = sources;
  const { identity, placement, engine, hlc, fence, header, membership, replica, coordinator } = parts;
  const { purger } = parts.background;
  const { requestTimeoutMs = defaults.requestTimeoutMs, clientRequestsMax = defaults.clientRequestsMax } =
    options;
  const { slowOperationMs: slowMs = defaults.slowOperationMs, durability = defaults.durability } = options;
  const meter = slowMs === 0 && options.httpPort === undefined ? undefined : new CallMeter({ slowMs }, ports);
  const admission = createAdmission(
    {
      bytesMax: admittedBytesMax,
      clientRequestsMax,
      delayMsMax: loopDelayMsMax,
      retryAfterMs: admissionRetryMs,
    },
    { loopDelay },
  );
  const vitals = () => vitalsOf({ ...sources, meter, loopDelay });
  const explain = createExplainer(parts, ports);
  const cluster = createClusterService(
    { identity, durability, version: softwareVersion(), owners: placement.lists },
    { engine, hlc, fence, clock, purger, members, isServing, vitals, explain },
  );
  const services = {
    kv: createKvService({ requestTimeoutMs }, { coordinator, admission, meter, timers, logger }),
    cluster,
    replica: createReplicaService(header, { replica, membership, purger, hlc, fence, clock }),
  };
  return {
    services: meter === undefined ? services : meteredServices(services, meter),
    cluster,
    admission,
    meter,
  };
}
