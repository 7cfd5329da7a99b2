/** Publishers and subscribers, and the checks of what the gateway's page promises about delivery. */
import type { Surroundings } from '@kv/simulator';

import { batchBytesMax } from '../../src/limits.js';
import type { RawClient } from '../raw-client.js';
import type { SimulatedGateway } from './simulated-gateway.js';

interface Published {
  readonly name: string;
  readonly publisher: number;
  readonly gateway: SimulatedGateway;
  readonly bytes: number;
  readonly beganMs: number;
  reply?: string;
}

interface Subscription {
  readonly gateway: SimulatedGateway;
  readonly beganMs: number;
  confirmedMs: number;
  isClosed: boolean;
  readonly heard: string[];
}

export class MessageLoad {
  readonly #published = new Map<string, Published>();
  readonly #subscriptions: Subscription[] = [];
  readonly #violations: string[] = [];

  constructor(readonly world: Surroundings) {}

  get heard(): number {
    return this.#subscriptions.reduce((sum, { heard }) => sum + heard.length, 0);
  }

  /** Publishes one message, now and then one that needs several batches. */
  async publish(client: RawClient, publisher: number, gateway: SimulatedGateway): Promise<void> {
    const { random, nowMs } = this.world;
    const name = `m${this.#published.size}`;
    const bytes = random.below(200) === 0 ? batchBytesMax + 1_000 : 10;
    const message: Published = { name, publisher, gateway, bytes, beganMs: nowMs() };
    this.#published.set(name, message);
    const command = ['PUBLISH', 'news', name.padEnd(bytes, '.')];
    const isQueued = random.below(8) === 0;
    const replies = await client.pipeline(...(isQueued ? ['MULTI', command, 'EXEC'] : [command]));
    message.reply = replies.at(-1)!.replace(/^\*1 /, '');
    const mayFail =
      gateway.options.closeInOutage === true ||
      (gateway.options.waitMsMax === undefined && (isQueued || message.reply.includes('disk is full')));
    if (message.reply[0] !== ':' && !mayFail) this.#violations.push(`${name} gets ${message.reply}`);
  }

  /** Subscribes, and listens until the connection is closed. */
  async listen(gateway: SimulatedGateway, client: RawClient): Promise<void> {
    const { nowMs } = this.world;
    const subscription: Subscription = {
      gateway,
      beganMs: nowMs(),
      confirmedMs: Infinity,
      isClosed: false,
      heard: [],
    };
    this.#subscriptions.push(subscription);
    const replies = await client.pipeline('SUBSCRIBE other', 'SUBSCRIBE news');
    subscription.isClosed = replies[1] === 'closed' && gateway.options.closeInOutage === true;
    if (subscription.isClosed) return;
    if (replies[1] !== '*3 $9 subscribe $4 news :2') this.#violations.push(`SUBSCRIBE gets ${replies[1]}`);
    subscription.confirmedMs = nowMs();
    for (let reply; (reply = await client.reply()) !== 'closed';) {
      const text = reply.slice(reply.lastIndexOf(' ') + 1);
      const name = text.slice(0, text.indexOf('.'));
      if (text.length !== this.#published.get(name)?.bytes)
        this.#violations.push(`${name} does not arrive whole`);
      subscription.heard.push(name);
    }
    subscription.isClosed = true;
  }

  /** Returns a sentence for each broken promise. All messages must have had time to arrive. */
  judge(): string[] {
    const all = [...this.#published.values()];
    for (const { gateway, beganMs, confirmedMs, isClosed, heard } of this.#subscriptions) {
      const report = (name: string, what: string) =>
        this.#violations.push(`the subscriber of ${beganMs.toFixed()} ms ${what}: ${name}`);
      const lastByPublisher = new Map<number, number>();
      for (const name of heard) {
        const { publisher, reply } = this.#published.get(name)!;
        const number = Number(name.slice(1));
        if (number <= (lastByPublisher.get(publisher) ?? -1))
          report(name, 'gets a message twice or out of order');
        if (!/^(:|-UNKNOWN)/.test(reply!)) report(name, 'gets a message that was refused');
        lastByPublisher.set(publisher, number);
      }
      for (const [number, message] of all.entries()) {
        const isPromised = message.beganMs > (message.gateway === gateway ? beganMs : confirmedMs);
        const isDue = !isClosed || number < (lastByPublisher.get(message.publisher) ?? -1);
        if (message.reply![0] === ':' && isPromised && isDue && !heard.includes(message.name))
          report(message.name, 'silently misses a message');
      }
    }
    return this.#violations;
  }
}
