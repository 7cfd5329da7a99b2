import { checkNoOptions, type NoOptions, rejectOptions } from '@kv/arguments';
import { createNode, type Node, type NodeOptions, type NodePorts } from '@kv/node';
import { createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import type { Network } from '../network/network.js';
import { createNodeTransport } from '../network/node-transport.js';
import { createSimulatedProcess, type SimulatedProcess } from '../world/simulated-process.js';
import { callTimers } from './call-timers.js';

/** One member of a test cluster. Its files are in memory, and survive `stop` and `kill`. */
export interface TestNode {
  readonly id: string;
  /** The node's `host:port`, which is valid only within this cluster. */
  readonly endpoint: string;
  readonly isRunning: boolean;
  /** Starts the node, and resolves once it listens. It serves a moment later: see `serving`. */
  start(): Promise<void>;
  /** Stops the node gracefully. Requests in flight get up to one second to finish. */
  stop(): Promise<void>;
  /**
   * Ends the node at once, without a graceful shutdown, as if its process had died.
   *
   * @example
   * const [node] = cluster.nodes;
   * node.kill();
   * await node.start();
   * await node.serving();
   */
  kill(): void;
  /** Resolves once the node can serve requests. Rejects if the node is not running. */
  serving(): Promise<void>;
}

export type TestNodePorts = Omit<NodePorts, 'fileSystem' | 'transport'> & { readonly network: Network };

export class InProcessNode implements TestNode {
  readonly id: string;
  readonly endpoint: string;
  readonly #options: NodeOptions;
  readonly #ports: TestNodePorts;
  #files: MemoryFileSystem = createMemoryFileSystem();
  #process: SimulatedProcess | undefined;
  #node: Node | undefined;
  #expireCalls = (): void => undefined;

  constructor(options: NodeOptions & { readonly id: string }, ports: TestNodePorts) {
    this.id = options.id;
    this.endpoint = `${options.id}:1`;
    this.#options = options;
    this.#ports = ports;
  }

  get isRunning(): boolean {
    return this.#node !== undefined;
  }

  async start(...rest: NoOptions): Promise<void> {
    checkNoOptions(rest);
    if (this.#process !== undefined) return;
    const { network } = this.#ports;
    const timers = callTimers(this.#ports.timers);
    this.#expireCalls = () => timers.expire();
    const process = createSimulatedProcess(this.id);
    this.#process = process;
    const transport = createNodeTransport(this.endpoint, {
      network,
      process,
      timers,
      onAnswered: () => undefined,
    });
    const node = await createNode(this.#options, { ...this.#ports, fileSystem: this.#files, transport });
    if (this.#process === process) this.#node = node;
    else await node.stop({ drainMs: 0 });
  }

  async stop(...rest: NoOptions): Promise<void> {
    checkNoOptions(rest);
    const node = this.#node;
    const process = this.#process;
    this.#node = undefined;
    await node?.stop({ drainMs: 1_000 });
    if (process !== undefined && this.#process === process) this.#end(process);
  }

  kill(...rest: NoOptions): void {
    checkNoOptions(rest);
    const process = this.#process;
    const node = this.#node;
    if (process === undefined) return;
    this.#node = undefined;
    this.#end(process);
    // The node must still be stopped, to release its real timers. It is detached from the network and from
    // its files first, so the shutdown has no visible effect.
    this.#files = this.#files.kill();
    void node?.stop({ drainMs: 0 }).catch(() => undefined);
  }

  serving(...rest: NoOptions): Promise<void> {
    return (
      rejectOptions(rest) ??
      this.#node?.serving() ??
      Promise.reject(new Error(`node ${this.id} is not running`))
    );
  }

  #end(process: SimulatedProcess): void {
    process.isAlive = false;
    this.#process = undefined;
    this.#ports.network.processEnded(process);
    this.#expireCalls();
  }
}
