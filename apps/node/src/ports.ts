import type { BasePorts, LoopDelay } from './base-ports.js';
import type { HttpPorts } from './http/http.js';
import type { NodeTransport } from './transport.js';

export type { Clock, Logger, LoopDelay, Random, Timers } from './base-ports.js';

/**
 * Everything nondeterministic that a node touches. The same node runs on real ports in production, on fakes in tests,
 * and on simulated ones.
 */
export interface NodePorts extends BasePorts {
  readonly transport: NodeTransport;
  /** This port is needed only with the option `httpPort`. */
  readonly http?: HttpPorts | undefined;
  /** Without this port the node never refuses requests because its event loop is delayed. */
  readonly loopDelay?: LoopDelay | undefined;
  /** Identifies the machine's current boot. See `EnginePorts.bootId` of @kv/storage. */
  readonly bootId?: string | undefined;
  /** The process's limit of open files and sockets. The limits on clients' connections are cut to fit it. */
  readonly openFilesMax?: number | undefined;
  /** Called at most once, when the disk failed in a way after which nothing may be acknowledged any more. */
  readonly onFatal?: ((error: Error) => void) | undefined;
}
