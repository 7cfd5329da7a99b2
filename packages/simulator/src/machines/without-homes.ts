import type { NodeTransport } from '@kv/node';
import type { PingRequest, PingResponse } from '@kv/proto/internal';

const rules = 3;

/**
 * Makes a node stand in for one of release 0.4. Its probes and their answers name the level of transactions (rule 36) in both directions, so
 * neither it nor the peers that hear it use homes or the next stamp.
 *
 * @param onDefect is called if a probe shows that large values have been allowed beside this node
 */
export function withoutHomes(transport: NodeTransport, onDefect: (error: Error) => void): NodeTransport {
  return {
    listen: (endpoint, { replica, ...services }) =>
      transport.listen(endpoint, {
        ...services,
        replica: { ...replica, ping: lowered(replica.ping, onDefect) },
      }),
    connect: (address, options) => {
      const connection = transport.connect(address, options);
      return { ...connection, ping: lowered(connection.ping, onDefect) };
    },
  };
}

type Ping<Context> = (request: PingRequest, context: Context) => Promise<PingResponse>;

function lowered<Context>(ping: Ping<Context>, onDefect: (error: Error) => void): Ping<Context> {
  return async ({ header, ...request }, context) => {
    if (header?.areLargeValuesAllowed === true)
      onDefect(new Error('large values are allowed beside an older release'));
    const response = await ping({ ...request, header: header && { ...header, rules } }, context);
    return { ...response, rules, isAtFourthLevel: undefined, sharedLevel: undefined };
  };
}
