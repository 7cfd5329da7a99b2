import { KvError } from '@kv/errors';
import { ClusterDefinition, KVDefinition } from '@kv/proto';
import { type PingRequest, replicaMethods } from '@kv/proto/internal';
import { formatEndpoint } from '@kv/streams';

import { defaults, type NodeOptions } from '../../options.js';
import type { NodePorts } from '../../ports.js';
import type { NodeServices } from '../../transport.js';

export interface Heard {
  /** The address at which others reach this node. */
  readonly address: string;
  /** The address of a member that called this node by its id. */
  readonly caller: string | undefined;
}

/**
 * Listens for a while as a node that belongs to no cluster yet, and refuses every call. So it learns that its port is free, and
 * whether some cluster has a member of its id at its address.
 *
 * @throws StartFailure `address`
 */
export async function listenFor(
  waitMs: number,
  { id, host = defaults.host, port = defaults.port, advertise }: NodeOptions,
  { transport, timers }: Pick<NodePorts, 'transport' | 'timers'>,
): Promise<Heard> {
  const { promise: called, resolve: end } = Promise.withResolvers<string | undefined>();
  const ping = ({ calledId, address }: PingRequest): never => {
    if (calledId === id) end(address);
    return refuse();
  };
  const services = {
    kv: refusing(KVDefinition.methods),
    cluster: refusing(ClusterDefinition.methods),
    replica: { ...refusing(replicaMethods), ping },
  } satisfies NodeServices;
  const listener = await transport.listen({ host, port }, services);
  const cancel = timers.after(waitMs, () => end(undefined));
  const caller = await called;
  cancel();
  await listener.close({ drainMs: 0 });
  return {
    caller,
    address: advertise ?? formatEndpoint({ host: listener.host ?? host, port: listener.port }),
  };
}

function refusing<Name extends string>(methods: Record<Name, unknown>): Record<Name, () => never> {
  return Object.fromEntries(Object.keys(methods).map((name) => [name, refuse])) as Record<Name, () => never>;
}

function refuse(): never {
  throw new KvError('unavailable', 'this node is looking for its cluster', { outcome: 'not-applied' });
}
