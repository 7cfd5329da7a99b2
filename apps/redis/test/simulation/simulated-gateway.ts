/** Runs the gateway's production code inside a scenario of the simulator. Its sockets are streams in memory. */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

import type { Surroundings } from '@kv/simulator';

import { type GatewayOptions, type GatewayPorts, startGateway } from '../../src/index.js';
import type { Client } from '../../src/ports.js';
import { RawClient } from '../raw-client.js';

export type SimulatedGateway = Awaited<ReturnType<typeof startSimulatedGateway>>;

/** @param onDefect gets each unexpected error that the gateway reports */
export async function startSimulatedGateway(
  { client: createClient, nodes, nowMs, partition, random, sleep }: Surroundings,
  options: Partial<GatewayOptions>,
  onDefect: (error: unknown) => void,
) {
  const client = createClient({ keyEncoding: 'binary', valueEncoding: 'binary' });
  const sockets = new Set<Socket>();
  const log: string[] = [];
  let isListening = true;
  let accept!: (socket: Socket) => void;
  // The gateway's wall clock is decades away from the cluster's.
  const ports: GatewayPorts = {
    connect: (): Client => client,
    clock: { nowMs: () => Math.floor(nowMs()), monotonicMs: nowMs },
    timers: {
      after(delayMs, callback) {
        let isDue = true;
        void sleep(delayMs).then(() => isDue && callback());
        return () => (isDue = false);
      },
    },
    nextTurn: (callback) => void sleep(0).then(callback),
    sleep,
    listen(_, __, onConnection) {
      accept = onConnection;
      return Promise.resolve({
        port: 0,
        sockets,
        close: () => (isListening = false),
        reopen: () => Promise.resolve((isListening = true)),
      });
    },
    randomInteger: () => 1 + random.uint32(),
    report: onDefect,
    warn: (message) => log.push(message),
  };
  const gateway = await startGateway({ endpoints: nodes.map(({ endpoint }) => endpoint), ...options }, ports);
  return {
    client,
    options,
    log,
    stop: () => gateway.stop(),
    /** Separates the gateway from all nodes, and returns a function that ends this. */
    cutOff: () =>
      partition(
        [client],
        nodes.map(({ id }) => id),
      ),
    connect(): RawClient {
      const [near, far] = socketPair();
      sockets.add(far);
      if (isListening) accept(far);
      else far.destroy();
      return new RawClient(near.on('end', () => near.end()));
    },
  };
}

/** As with a real socket, a write waits while the other side does not read. */
function socketPair(): [Socket, Socket] {
  const blockedWrites: ((() => void) | undefined)[] = [];
  const sockets = [0, 1].map(
    (side): Duplex =>
      new Duplex({
        highWaterMark: 16 * 1024,
        read() {
          const done = blockedWrites[1 - side];
          blockedWrites[1 - side] = undefined;
          done?.();
        },
        write(chunk: Buffer, _, done) {
          // A real socket's chunk has memory of its own. One from Node's pool would count with the size of that pool.
          if (sockets[1 - side]!.push(Buffer.alloc(chunk.length, chunk))) done();
          else blockedWrites[side] = done;
        },
        final(done) {
          sockets[1 - side]!.push(null);
          done();
        },
        destroy(error, done) {
          if (!this.writableFinished) sockets[1 - side]!.destroy();
          done(error);
        },
      }),
  );
  return sockets as [Socket, Socket];
}
