import { Duplex } from 'node:stream';

import { SimulatedClock } from '../world/simulated-clock.js';
import { createSimulatedProcess } from '../world/simulated-process.js';
import { createSimulatedTimers } from '../world/simulated-timers.js';
import type { SceneCluster } from './scene-cluster.js';

/** The function `startGateway` of `@kv/redis`, whose types this package cannot import. */
export type StartGateway = (
  options: { endpoints: string[]; keyPrefix: string },
  ports: object,
) => Promise<unknown>;

/** Sends a Redis command, and rejects if the reply is an error. */
export type SendCommand = (...words: string[]) => Promise<void>;

/** Starts a gateway beside the application. Commands use a pool of connections, so that none waits for another. */
export async function connectGateway(
  cluster: SceneCluster,
  startGateway: StartGateway,
): Promise<SendCommand> {
  const { world, machines } = cluster;
  const clock = new SimulatedClock(world, { skewMs: 0, rate: 1 });
  const timers = createSimulatedTimers(world, { process: createSimulatedProcess('gateway'), clock });
  const random = cluster.newRandom();
  let accept: (socket: Duplex) => void;
  await startGateway(
    { endpoints: machines.map(({ host }) => host), keyPrefix: 'redis:' },
    {
      clock,
      timers,
      nextTurn: (callback: () => void) => timers.nextTurn(callback),
      sleep: (ms: number) => world.sleep(ms),
      randomInteger: () => 1 + random.uint32(),
      report: (error: unknown) => world.caught(error),
      connect: () => cluster.connect('near', { keyEncoding: 'binary', valueEncoding: 'binary' }),
      listen: (_options: unknown, _ports: unknown, onConnection: typeof accept) => {
        accept = onConnection;
        return Promise.resolve({ port: 0, sockets: new Set() });
      },
    },
  );
  const pool: SendCommand[] = [];
  return async (...words) => {
    const send = pool.pop() ?? openConnection(accept);
    await send(...words).finally(() => pool.push(send));
  };
}

/** The replies are short, so the gateway writes each of them in one piece. */
function openConnection(accept: (socket: Duplex) => void): SendCommand {
  let onReply: (reply: string) => void;
  const ignore = (): void => undefined;
  const socket = new Duplex({
    read: ignore,
    write(reply: Buffer, _encoding, done) {
      onReply(reply.toString());
      done();
    },
  });
  accept(Object.assign(socket, { setNoDelay: ignore, setKeepAlive: ignore }));
  return (...words) =>
    new Promise((resolve, reject) => {
      onReply = (reply) => (reply.startsWith('-') ? reject(new Error(reply.trim())) : resolve());
      const lines = [`*${words.length}`, ...words.flatMap((word) => [`$${word.length}`, word])];
      socket.push(`${lines.join('\r\n')}\r\n`);
    });
}
