import { createMemoryFileSystem, createRecordingLogger, ticking } from '@kv/testing';

import { systemHttp } from '../src/http/http-server.adapter.js';
import { grpcTransport, type Logger, type NodePorts, systemRandom } from '../src/index.js';

/** Returns the ports of a node with real sockets, ticking time, and files in memory. */
export function tickingPorts(logger: Logger = createRecordingLogger()): NodePorts {
  const ports = { clock: ticking.clock, timers: ticking.timers, logger };
  return {
    ...ports,
    fileSystem: createMemoryFileSystem(),
    random: systemRandom(),
    bootId: 'boot',
    http: systemHttp(ports),
    transport: grpcTransport(ports),
  };
}
