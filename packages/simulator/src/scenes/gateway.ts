import { Duplex } from 'node:stream';

import type { KvClientOptions } from '@kv/client';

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

export interface Gateway {
  readonly send: SendCommand;
  /** Calls the listener with the text of each message of the channel. */
  readonly subscribe: (channel: string, listener: (message: string) => void) => Promise<void>;
  /** Opens a connection whose commands do not wait for each other's replies. Each reply must be a single line. */
  readonly openPipeline: () => SendCommand;
}

/** Starts a gateway beside the application. Commands use a pool of connections, so that none waits for another. */
export async function connectGateway(cluster: SceneCluster, startGateway: StartGateway): Promise<Gateway> {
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
      connect: ({ ordering }: KvClientOptions) =>
        cluster.connect('near', {
          ...(ordering === false && { ordering }),
          keyEncoding: 'binary',
          valueEncoding: 'binary',
        }),
      listen: (_options: unknown, _ports: unknown, onConnection: typeof accept) => {
        accept = onConnection;
        return Promise.resolve({ port: 0, sockets: new Set() });
      },
    },
  );
  const pool: SendCommand[] = [];
  return {
    async send(...words) {
      const send = pool.pop() ?? openConnection(accept);
      await send(...words).finally(() => pool.push(send));
    },
    subscribe: (channel, listener) => openConnection(accept, listener)('SUBSCRIBE', channel),
    openPipeline: () => openPipeline(accept),
  };
}

/** Matches a message to a subscriber, and captures the text that follows the channel. */
const pushedMessage = /message\r\n\$\d+\r\n.*\r\n\$\d+\r\n(.*)\r\n/g;

/** The replies are short, so the gateway writes each of them in one piece. */
function openConnection(
  accept: (socket: Duplex) => void,
  onMessage?: (message: string) => void,
): SendCommand {
  let onReply: OnReply;
  const socket = openSocket(accept, (text) => {
    for (const [, message] of text.matchAll(pushedMessage)) onMessage?.(message!);
    onReply(text);
  });
  return (...words) => send(socket, words, (listener) => (onReply = listener));
}

function openPipeline(accept: (socket: Duplex) => void): SendCommand {
  const waiting: OnReply[] = [];
  const socket = openSocket(accept, (text) => {
    for (const reply of text.trimEnd().split('\r\n')) waiting.shift()!(reply);
  });
  return (...words) => send(socket, words, (listener) => waiting.push(listener));
}

type OnReply = (reply: string) => void;

function send(socket: Duplex, words: readonly string[], expect: (onReply: OnReply) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    expect((reply) => (reply.startsWith('-') ? reject(new Error(reply.trim())) : resolve()));
    const lines = [`*${words.length}`, ...words.flatMap((word) => [`$${word.length}`, word])];
    socket.push(`${lines.join('\r\n')}\r\n`);
  });
}

function openSocket(accept: (socket: Duplex) => void, onText: (text: string) => void): Duplex {
  const ignore = (): void => undefined;
  const socket = new Duplex({
    read: ignore,
    write(reply: Buffer, _encoding, done) {
      onText(reply.toString());
      done();
    },
  });
  accept(Object.assign(socket, { setNoDelay: ignore, setKeepAlive: ignore }));
  return socket;
}
