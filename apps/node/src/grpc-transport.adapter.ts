import { connectionLimitsOf } from './options.js';
import { connectGrpc } from './peers/grpc-peer-connection.adapter.js';
import type { NodePorts } from './ports.js';
import { listenGrpc } from './server/grpc-server.adapter.js';
import type { Guards, NodeTransport } from './transport.js';

/** The real network: gRPC, in plain text and open to all until it is `guarded`. */
export function grpcTransport(ports: Pick<NodePorts, 'clock' | 'timers' | 'logger'>): NodeTransport {
  const transportWith = ({ security, limits = connectionLimitsOf({}) }: Partial<Guards>): NodeTransport => ({
    listen: (endpoint, services) => listenGrpc(endpoint, { security, limits }, { ...ports, services }),
    connect: (address) => connectGrpc(address, { ...ports, credentials: security?.credentials }),
    guarded: transportWith,
  });
  return transportWith({});
}
