/** Puts a node's services together from its parts. */
import { inFlightBytesMax, overloadedRetryMs } from '../limits.js';
import { createLoadShedder } from '../load/load-shedder.js';
import { ChangeRequests } from '../membership/changes/change-requests.js';
import { CallMeter } from '../monitoring/call-meter.js';
import { meteredServices } from '../monitoring/metered-services.js';
import { UserMeter } from '../monitoring/user-meter.js';
import { defaults, type NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';
import { AuditLog } from '../security/audit-log.js';
import { createClusterService } from '../server/cluster-service.js';
import { createExplainer } from '../server/explain.js';
import { createExportService } from '../server/export-service.js';
import { createKvService } from '../server/kv-service.js';
import { createMemberService } from '../server/member-service.js';
import type { Served, ServiceSources } from '../server/parts.js';
import { createReplicaService } from '../server/replica-service.js';
import { createUsageService } from '../server/usage-service.js';
import { vitalsOf } from '../server/vitals.js';
import { createWatchService } from '../server/watch-service.js';
import { Sampler } from '../usage/sampler.js';
import { softwareVersion } from '../version.js';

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
      {
        ...parts,
        submit: coordinator.submit,
        changes,
        clock,
        timers,
        members,
        isServing,
        vitals,
        explain,
        audit,
      },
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
