import { checkNames, Waits } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { type AnyEncoding, type Codec, codecOf } from '../arguments/encoding.js';
import { portNames } from '../arguments/option-names.js';
import { overloadedRetryMs } from '../limits/load.js';
import { TimestampBounds } from '../nodes/estimates/timestamp-bounds.js';
import { closedError } from '../nodes/health/failure.js';
import { EndpointPool } from '../nodes/pool/endpoint-pool.js';
import { NodeChecks } from '../nodes/pool/node-checks.js';
import { Router } from '../nodes/routing/router.js';
import { Attempts } from '../operations/attempts.js';
import { Hedges } from '../operations/fan-out/hedges.js';
import { TwoOwners } from '../operations/fan-out/two-owners.js';
import { BusyPoll } from '../operations/lifecycle/busy-poll.js';
import { KeyOrder } from '../operations/ordering/key-order.js';
import { type KvClientOptions, type KvClientPorts, resolveOptions } from '../options.js';
import { grpcTransport } from '../transport/grpc-transport.adapter.js';
import { resolveEndpoints } from '../transport/parse-endpoints.js';
import {
  backgroundTimers,
  systemClock,
  systemRandom,
  systemTimers,
  systemWarn,
} from '../transport/system.adapter.js';
import { AdminCalls } from './admin/admin-calls.js';
import { HealthSurvey } from './admin/health-survey.js';
import { OperationFactory } from './calls/operation-factory.js';
import { Locks } from './locks/locks.js';
import { Ranges } from './ranges/ranges.js';
import { StoredEntries } from './updates/stored-entries.js';
import { createTransactions } from './updates/transactions.js';
import { Updater } from './updates/updater.js';
import { EncodedWatches } from './watches/encoded-watches.js';
import { ResumingWatches } from './watches/resuming-watches.js';
import { ServingNodes } from './watches/serving-nodes.js';

export type ClientParts<K extends AnyEncoding, V extends AnyEncoding> = ReturnType<typeof assemble<K, V>>;

/** Checks the arguments of the `KvClient` constructor, then creates the client's parts and wires them together. */
export function assemble<K extends AnyEncoding, V extends AnyEncoding>(
  addresses: string | readonly string[],
  options: KvClientOptions<K, V>,
  ports: KvClientPorts,
) {
  checkNames(ports, portNames);
  const {
    clock = systemClock(),
    timers = systemTimers(),
    random = systemRandom(),
    warn = systemWarn,
  } = ports;
  const resolved = resolveOptions(options);
  const { endpoints: parsed, tls, token } = resolveEndpoints(addresses, options);
  if (ports.transport !== undefined) refuseSecurity({ tls, token });
  const { transport = grpcTransport({ tls, token, tcpFrames: resolved.tcpFrames }) } = ports;
  const { routing, hedging, coordinating, busyPollMs } = resolved;
  const shared = { clock, timers, random };
  const unrefTimers = backgroundTimers();
  const background = { ...shared, timers: ports.timers ?? unrefTimers };
  const timestamps = new TimestampBounds();
  const endpoints = new EndpointPool(
    { endpoints: parsed, usesMembers: routing, zone: resolved.zone },
    { ...shared, backgroundTimers: background.timers, transport, timestamps, warn },
  );
  const router = new Router({ isOn: routing }, { ...shared, endpoints });
  const checks = new NodeChecks({ ...background, endpoints, timestamps });
  const twoOwners = new TwoOwners({ isOn: coordinating && hedging }, { router, checks });
  const busyPoll = new BusyPoll({ pollMs: busyPollMs }, shared);
  const keyOrder = new KeyOrder({ isOn: resolved.ordering }, endpoints);
  const parts = { endpoints, checks, router, keyOrder, twoOwners, busyPoll, timestamps };
  const attempts = new Attempts(resolved, { ...shared, ...parts });
  const hedges = new Hedges({ isOn: hedging });
  const waits = new Waits(waitsOptionsOf(attempts), shared);
  const entries = new StoredEntries(attempts, { timestamps, hedges });
  const loopPorts = { ...shared, entries, waits };
  const updater = new Updater(resolved, loopPorts);
  const servingNodes = new ServingNodes({ ...background, checks, endpoints });
  const watches = new ResumingWatches({ ...background, attempts, endpoints, servingNodes });
  /** Creates the parts that encode keys and values. Each typed client and each namespace has its own. */
  const partsFor = <E extends AnyEncoding>(keys: Codec<K>, values: Codec<E>) => {
    const encoded = { ...resolved, keys, values };
    return {
      options: encoded,
      prefix: keys.prefixText,
      operations: new OperationFactory<K, E>(encoded, { ...shared, timestamps, hedges }),
      ranges: new Ranges<K, E>(encoded, { attempts, timers }),
      encodedWatches: new EncodedWatches<K, E>(encoded, watches, shared),
    };
  };
  const binary = codecOf('encoding', 'binary');
  const ranges = new Ranges({ ...resolved, keys: binary, values: binary }, { attempts, timers });
  const locks = new Locks(resolved, { ...loopPorts, ...background, watches, endpoints, ranges });
  return {
    rootKeys: resolved.keys,
    backgroundTimers: unrefTimers,
    endpoints,
    attempts,
    ...partsFor(resolved.keys, resolved.values),
    partsFor,
    waits,
    updater,
    transactions: createTransactions(resolved, loopPorts),
    watches,
    locks,
    admin: new AdminCalls(resolved, { endpoints, attempts }),
    health: new HealthSurvey({ consistency: resolved.consistency, listed: parsed }, { ...shared, endpoints }),
  };
}

/** Ignoring these options would send in plain text what the caller wanted encrypted. */
function refuseSecurity({ tls, token }: { readonly tls: unknown; readonly token: unknown }): void {
  if (!tls && token === undefined) return;
  throw new KvError(
    'invalid-argument',
    'tls, token: these options do not apply to a custom transport; pass them to the transport instead',
  );
}

function waitsOptionsOf({
  options: { operationsMax },
  backPressure,
}: Attempts): ConstructorParameters<typeof Waits>[0] {
  return {
    onChange: (change) => backPressure.countWait(change),
    closedError: () => closedError('not-applied'),
    refusalAt: (waits) => {
      if (waits < operationsMax) return undefined;
      const message = `${waits} calls of update, transaction or lock are waiting in this client already`;
      return new KvError('overloaded', message, { outcome: 'not-applied', retryAfterMs: overloadedRetryMs });
    },
  };
}
