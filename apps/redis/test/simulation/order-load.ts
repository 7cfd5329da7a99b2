/** Rounds in which connections pipeline commands on a few new keys. Each connection writes its own keys, and reads those of all. */
import type { Surroundings } from '@kv/simulator';

import type { RawClient } from '../raw-client.js';
import { answerMsMax } from './key-load.js';
import { type Call, checkRound } from './order-history.js';
import type { SimulatedGateway } from './simulated-gateway.js';

interface Request {
  /** The word `ID` stands for the number of the call. */
  readonly commands: readonly string[];
  readonly sets?: readonly string[];
  readonly deletes?: readonly string[];
  /** Tells what a reply shows of the keys. */
  readonly find?: (reply: string) => [key: string, found: number | boolean][];
}

/** The keys of one connection in one round. */
interface Keys {
  readonly own: readonly string[];
  /** The keys of each connection. */
  readonly all: readonly (readonly string[])[];
  readonly counter: string;
}

const pipelinesPerRound = 3;
const commandsPerPipelineMax = 6;

export class OrderLoad {
  readonly violations: string[] = [];
  acknowledged = 0;
  readonly #world: Surroundings;
  readonly #connections: readonly { readonly client: RawClient; readonly waits: boolean }[];
  readonly #heardMsById = new Map<number, number>();
  #lastId = 0;

  /** Opens one connection for each entry of `gateways`. */
  constructor(world: Surroundings, gateways: readonly SimulatedGateway[]) {
    this.#world = world;
    this.#connections = gateways.map((gateway) => ({
      client: gateway.connect(),
      waits: gateway.options.waitMsMax !== undefined,
    }));
  }

  /** Subscribes, and listens until the connection is closed. */
  async listen(client: RawClient): Promise<void> {
    await client.send('SUBSCRIBE', 'news');
    for (let reply; (reply = await client.reply()) !== 'closed';)
      this.#heardMsById.set(Number(reply.split(' ').at(-1)), this.#world.nowMs());
  }

  /** @param pauseMsMax is the longest pause before each pipeline */
  async playRound(pauseMsMax: number, { isHealthy }: { readonly isHealthy: boolean }): Promise<void> {
    const beganMs = this.#world.nowMs();
    const prefix = `${this.#lastId}:`;
    const all = this.#connections.map((_, index) =>
      ['a', 'b', 'c'].map((name) => `${prefix}${name}${index}`),
    );
    const comeAndGo = this.#world.random.below(2) === 0;
    const connections = await Promise.all(
      all.map((own, index) => {
        const keys = { own, all, counter: `${prefix}n` };
        const draw = (step: number) =>
          comeAndGo ? this.#drawComeAndGo(keys, step) : this.#drawPipeline(keys);
        return this.#sendPipelines(index, draw, pauseMsMax);
      }),
    );
    connections[0]!.push(await this.#send(0, mget(all.flat())));
    for (const [index, calls] of connections.entries())
      this.#checkReplies(calls, { isHealthy, waits: this.#connections[index]!.waits });
    const heardMsById = this.#heardMsById;
    this.violations.push(...checkRound({ beganMs, connections, heardMsById, isDeleteAtomic: isHealthy }));
  }

  /** A pipeline does not wait for the replies to the one before it. */
  async #sendPipelines(
    connection: number,
    draw: (step: number) => Request[],
    pauseMsMax: number,
  ): Promise<Call[]> {
    const { random, sleep } = this.#world;
    const { socket } = this.#connections[connection]!.client;
    const calls: Promise<Call>[] = [];
    for (let step = 0; step < pipelinesPerRound; step += 1) {
      await sleep(pauseMsMax * random.float());
      socket.cork();
      for (const request of draw(step)) calls.push(this.#send(connection, request));
      socket.uncork();
    }
    return Promise.all(calls);
  }

  /** The keys of the first connection come and go together while the others read them. Random commands seldom race like that. */
  #drawComeAndGo({ own, all }: Keys, step: number): Request[] {
    if (own !== all[0]) return [this.#world.random.pick([mget, exists])(all[0]!)];
    return step === 0 ? [mset(own)] : [del(own)];
  }

  #drawPipeline(keys: Keys): Request[] {
    const { random } = this.#world;
    // Increments share a commit only with other writes.
    if (random.below(6) === 0) return [incr(keys), this.#drawWrite(keys), incr(keys), mset(keys.own)];
    const readPercent = random.pick([0, 40, 100]);
    return Array.from({ length: 1 + random.below(commandsPerPipelineMax) }, () =>
      random.below(100) < readPercent ? this.#drawRead(keys) : this.#drawWrite(keys),
    );
  }

  #drawRead({ all }: Keys): Request {
    const { random } = this.#world;
    const keys = [...new Set([...random.pick(all), ...random.pick(all)])];
    const key = random.pick(keys);
    return random.pick([{ commands: [`GET ${key}`], find: valuesOf([key]) }, mget(keys), exists(keys)]);
  }

  #drawWrite(keys: Keys): Request {
    const { random } = this.#world;
    const { own } = keys;
    const [one, two] = [...own, ...own].slice(random.below(own.length)) as [string, string];
    return random.pick<Request>([
      { commands: [`SET ${one} ID`], sets: [one] },
      { commands: [`GETSET ${one} ID`], sets: [one], find: valuesOf([one]) },
      mset([one, two]),
      { commands: [`GETDEL ${one}`], deletes: [one], find: valuesOf([one]) },
      del(own),
      { commands: ['MULTI', `DEL ${one}`, `SET ${two} ID`, 'EXEC'], sets: [two], deletes: [one] },
      incr(keys),
      { commands: ['PUBLISH news ID'] },
    ]);
  }

  async #send(connection: number, { commands, sets = [], deletes = [], find }: Request): Promise<Call> {
    const { nowMs } = this.#world;
    const id = (this.#lastId += 1);
    const beganMs = nowMs();
    const sent = commands.map((command) => command.replaceAll('ID', String(id)));
    const reply = (await this.#connections[connection]!.client.pipeline(...sent)).at(-1)!;
    const error = /-[A-Z]+ [^-]*|^closed$/.exec(reply)?.[0];
    const verb = sent[0]!.split(' ')[0]!;
    const withoutRepeats = sent.join(' ').replaceAll(/( \S+)\1+/g, '$1');
    const name = `#${id} ${withoutRepeats} on connection ${connection} (${error ?? reply})`;
    const call = { id, name, verb, beganMs, endedMs: nowMs(), sets, deletes };
    if (error === undefined) {
      this.acknowledged += 1;
      const sum = verb === 'INCR' ? Number(reply.slice(1)) : undefined;
      return { ...call, outcome: 'ok', found: new Map(find?.(reply)), sum };
    }
    if (!/^-(UNKNOWN|MISCONF|TRYAGAIN) /.test(error)) this.violations.push(`${name} has a wrong error`);
    const outcome = error.startsWith('-UNKNOWN') ? 'unknown' : 'not-applied';
    return { ...call, outcome, found: new Map(), sum: undefined };
  }

  #checkReplies(calls: readonly Call[], { isHealthy, waits }: Record<'isHealthy' | 'waits', boolean>): void {
    for (const [index, { name, verb, beganMs, endedMs, outcome, sets, deletes }] of calls.entries()) {
      const tookMs = endedMs - Math.max(beganMs, calls[index - 1]?.endedMs ?? 0);
      const mayWrite = sets.length + deletes.length > 0 || verb === 'INCR' || verb === 'PUBLISH';
      if (!waits && verb !== 'PUBLISH' && tookMs > answerMsMax)
        this.violations.push(`${name} takes ${tookMs} ms`);
      if (isHealthy && outcome !== 'ok') this.violations.push(`${name} fails on a healthy cluster`);
      if (!mayWrite && outcome === 'unknown') this.violations.push(`${name} only reads`);
    }
  }
}

function incr({ counter }: Keys): Request {
  return { commands: [`INCR ${counter}`] };
}

function mset(keys: readonly string[]): Request {
  return { commands: [`MSET ${keys.map((key) => `${key} ID`).join(' ')}`], sets: keys };
}

function del(keys: readonly string[]): Request {
  return { commands: [`DEL ${keys.join(' ')}`], deletes: keys };
}

function mget(keys: readonly string[]): Request {
  return { commands: [`MGET ${keys.join(' ')}`], find: valuesOf(keys) };
}

/** EXISTS counts a key as often as it is named, so each key gets one bit of the reply. */
function exists(keys: readonly string[]): Request {
  return {
    commands: [`EXISTS ${keys.flatMap((key, bit) => Array<string>(2 ** bit).fill(key)).join(' ')}`],
    find: (reply) => keys.map((key, bit) => [key, ((Number(reply.slice(1)) >> bit) & 1) === 1]),
  };
}

function valuesOf(keys: readonly string[]): NonNullable<Request['find']> {
  return (reply) =>
    [...reply.matchAll(/\$-1|\$\d+ (\d+)/g)].map(([, id], index) => [
      keys[index]!,
      id === undefined ? false : Number(id),
    ]);
}
