/** Puts a node's services together from its parts. */
import { overloadedRetryMs, inFlightBytesMax } from '../limits.js';
import { ChangeRequests } from '../membership/changes/change-requests.js';
import type { Member } from '../membership/views/members.js';
import { CallMeter } from '../monitoring/call-meter.js';
import { createExplainer } from '../monitoring/explain.js';
import { meteredServices } from '../monitoring/metered-services.js';
import { UserMeter } from '../monitoring/user-meter.js';
import { vitalsOf } from '../monitoring/vitals.js';
import { defaults, type NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';
import { AuditLog } from '../security/audit-log.js';
import type { Security } from '../security/security.js';
import { createClusterService } from '../server/cluster-service.js';
import { createExportService } from '../server/export-service.js';
import { createKvService } from '../server/kv-service.js';
import { type LoadShedder, createLoadShedder } from '../server/load-shedder.js';
import { createMemberService } from '../server/member-service.js';
import { createReplicaService } from '../server/replica-service.js';
import { createUsageService } from '../server/usage-service.js';
import { createWatchService } from '../server/watch-service.js';
import type { ClusterService, NodeServices } from '../transport.js';
import { Sampler } from '../usage/sampler.js';
import { softwareVersion } from '../version.js';
import type { NodeParts } from './parts.js';

export interface ServiceSources {
  readonly parts: NodeParts;
  readonly security: Security;
  readonly members: () => readonly Member[];
  /** Returns the address at which others reach this node. */
  readonly address: () => string;
  /** Returns whether the node takes reads and writes. */
  readonly isServing: () => boolean;
}

export interface Served {
  readonly services: NodeServices;
  /** The Cluster service without the meter, so that the node's own requests are not counted as calls. */
  readonly cluster: ClusterService;
  readonly shedder: LoadShedder;
  readonly changes: ChangeRequests;
  readonly meter: CallMeter;
  readonly users: UserMeter;
}

export function createServices(options: NodeOptions, ports: NodePorts, sources: ServiceSources): Served {
  const { clock, timers, logger, loopDelay } = ports;
  const { parts, members, isServing } = sources;
  const { identity, header, coordinator, workLimit, engine } = parts;
  const changes = new ChangeRequests({
    ...parts,
    decisions: parts.viewDecisions,
    transport: ports.transport,
    timers,
    address: sources.address,
  });
  const { requestTimeoutMs = defaults.requestTimeoutMs, clientRequestsMax = defaults.clientRequestsMax } =
    options;
  const { slowOperationMs: slowMs = defaults.slowOperationMs, durability = defaults.durability } = options;
  const audit = new AuditLog({ clock: parts.instantClock, logger });
  const users = new UserMeter(audit);
  const meter = new CallMeter({ slowMs }, { clock: parts.instantClock, logger, users });
  const sampler = new Sampler({ ...ports, engine, quotas: parts.quotas, users });
  const shedder = createLoadShedder({
    bytesMax: inFlightBytesMax,
    clientRequestsMax,
    retryAfterMs: overloadedRetryMs,
  });
  const vitals = () => vitalsOf({ ...sources, meter, loopDelay });
  const explain = createExplainer(parts, ports);
  const cluster = {
    ...createClusterService(
      { identity, durability, version: softwareVersion() },
      { ...parts, changes, clock, members, isServing, vitals, explain, audit },
    ),
    ...createUsageService({ ...parts, sampler, members, timers }),
  };
  const services = {
    kv: {
      ...createKvService(
        { requestTimeoutMs },
        { coordinator, shedder, workLimit, engine, meter, timers, logger },
      ),
      ...createWatchService(parts),
      ...createExportService(parts, audit),
    },
    cluster,
    replica: {
      ...createReplicaService(header, { ...parts, clock }),
      ...createMemberService(parts, { changes, sampler, audit, clock, loopDelay }),
    },
  };
  return { services: meteredServices(services, meter), cluster, shedder, changes, meter, users };
}
