import { connectionLimitsOf } from '../options.js';
import { connectGrpc } from '../peers/grpc-peer-connection.adapter.js';
import type { NodePorts } from '../ports.js';
import { loggingRefusals } from '../security/refusals.js';
import { listenGrpc } from '../server/grpc-server.adapter.js';
import type { Guards, NodeTransport } from '../transport.js';

/** The real network: gRPC, in plain text and open to all until it is `guarded`. */
export function grpcTransport(ports: Pick<NodePorts, 'clock' | 'timers' | 'logger'>): NodeTransport {
  const transportWith = ({ security, limits = connectionLimitsOf({}) }: Partial<Guards>): NodeTransport => ({
    listen: (endpoint, services) => listenGrpc(endpoint, { security, limits }, { ...ports, services }),
    connect(address, { withoutSecret = false } = {}) {
      const credentials = { ...security?.credentials, ...(withoutSecret && { headers: undefined }) };
      const connection = connectGrpc(address, { ...ports, credentials }, limits);
      return { ...connection, ping: loggingRefusals(connection.ping, { address, logger: ports.logger }) };
    },
    checkCertificateNames: (address) => security?.checkNames(address),
    guarded: transportWith,
  });
  return transportWith({});
}
