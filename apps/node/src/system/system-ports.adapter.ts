import { ThreadedUsersParser } from '@kv/access';
import { nodeFileSystem, systemBootId, systemClock, systemTimers } from '@kv/storage';

import { systemHttp } from '../http/http-server.adapter.js';
import type { Logger, NodePorts } from '../ports.js';
import { grpcTransport } from './grpc-transport.adapter.js';
import { systemLoopDelay } from './loop-delay.adapter.js';
import { systemOpenFilesMax } from './open-files.adapter.js';
import { systemRandom } from './random.adapter.js';

/** Returns the real ports: files, clocks, and the network over gRPC. The caller provides the logger. */
export function systemPorts({ logger }: { readonly logger: Logger }): NodePorts {
  const clock = systemClock();
  const timers = systemTimers();
  return {
    fileSystem: nodeFileSystem({ logger }),
    clock,
    timers,
    random: systemRandom(),
    loopDelay: systemLoopDelay(),
    logger,
    createUsersParser: () => new ThreadedUsersParser(),
    bootId: systemBootId(),
    openFilesMax: systemOpenFilesMax(),
    http: systemHttp({ timers, logger }),
    transport: grpcTransport({ clock, timers, logger }),
  };
}
