/**
 * Commands on keys whose replies show their order, and the checks of that order. A list only grows, so the place of an element is its
 * version. So is the result of an increment, and the number that the only writer of a string has set.
 */
import type { Surroundings } from '@kv/simulator';
import { checkSerialOrder, type SerialOperation, type SerialRead } from '@kv/testing/checkers';

import { keptValueBytesMin } from '../../src/limits.js';
import type { RawClient } from '../raw-client.js';
import { versionOf } from './order-history.js';

interface Call {
  readonly name: string;
  readonly commands: readonly string[];
  readonly beganMs: number;
  readonly endedMs: number;
  /** The reply to each command, or the error of the whole call. */
  readonly result: readonly string[][] | string;
}

const lists = ['x', 'y', 'z'];
/** The gateways keep copies of this list if its first element has many leading zeros. */
const largeList = 'x';
const strings = ['s0', 's1', 's2', 's3'];
export const answerMsMax = 3_000;

export class KeyLoad {
  readonly #calls: Call[] = [];
  readonly #violations: string[] = [];
  #lastId = 0;
  #needsPadding: boolean;

  constructor(
    readonly world: Surroundings,
    hasLargeList = false,
  ) {
    this.#needsPadding = hasLargeList;
  }

  get acknowledged(): number {
    return this.#calls.filter(({ result }) => typeof result !== 'string').length;
  }

  /** @param waits is true if the gateway has `--max-wait-ms` */
  async callOnce(client: RawClient, writer: number, waits: boolean): Promise<void> {
    const { random } = this.world;
    const id = (this.#lastId += 1);
    const start = random.below(lists.length);
    const [one, two, three] = [...lists, ...lists].slice(start);
    const commands = random.pick([
      [`RPUSH ${one} ${id}`],
      [`LRANGE ${one} 0 -1`],
      [`RPUSH ${one} ${id}`, `RPUSH ${two} ${id}`],
      [`RPUSH ${one} ${id}`, `LRANGE ${two} 0 -1`, `LRANGE ${three} 0 -1`],
      ['INCR n'],
      [`SET ${strings[writer]} ${id}`],
      [`GET ${random.pick(strings)}`],
    ]);
    const { name, result, beganMs, endedMs } = await this.#call(client, commands);
    if (
      typeof result === 'string' &&
      !(waits ? /^-(UNKNOWN|MISCONF) / : /^-(UNKNOWN|MISCONF|TRYAGAIN) /).test(result)
    )
      this.#violations.push(`${name} gets ${result}`);
    if (!waits && endedMs - beganMs > answerMsMax)
      this.#violations.push(`${name} takes ${endedMs - beganMs} ms`);
  }

  /** Reads the final state, which needs a healthy cluster, and returns a sentence for each broken promise. */
  async judge(client: RawClient): Promise<string[]> {
    const { result } = await this.#call(client, [...lists.map((key) => `LRANGE ${key} 0 -1`), 'INCRBY n 0']);
    if (typeof result === 'string') return [`the last read gets ${result}`];
    this.#calls.pop();
    const final = new Map(lists.map((key, index) => [key, result[index]!]));
    const history = this.#calls.map((call) => this.#operationOf(call, final));
    const increments = history.filter(({ writes }) => writes[0]?.key === 'n');
    const sums = increments.flatMap(({ writes }) => writes[0]!.version?.timestamp ?? []);
    const total = Number(result.at(-1)![0]);
    const possible = increments.filter(({ outcome }) => outcome !== 'not-applied').length;
    if (new Set(sums).size < sums.length || Math.max(...sums) > total || total > possible)
      this.#violations.push(`${sums.length} certain increments of ${possible} possible ones give ${total}`);
    return [...this.#violations, ...checkSerialOrder(history, { toleranceMs: 0 })];
  }

  async #call(client: RawClient, commands: string[]): Promise<Call> {
    const beganMs = this.world.nowMs();
    const push = `RPUSH ${largeList} `;
    const zeros = this.#needsPadding ? '0'.repeat(keptValueBytesMin) : '';
    const sent = commands.map((command) => command.replace(push, push + zeros));
    const replies = await client.pipeline(...(sent.length > 1 ? ['MULTI', ...sent, 'EXEC'] : sent));
    const reply = replies.at(-1)!;
    const error = /-[A-Z]+ [^-]*|^closed$/.exec(reply)?.[0];
    if (error === undefined && commands.some((command) => command.startsWith(push)))
      this.#needsPadding = false;
    const parts = commands.length > 1 ? reply.split(/ (?=[*:])/).slice(1) : [reply];
    const result = error ?? parts.map(valuesOf);
    const name = `${commands.join(', ')} at ${beganMs.toFixed()} ms`;
    const call = { name, commands, beganMs, endedMs: this.world.nowMs(), result };
    this.#calls.push(call);
    return call;
  }

  #operationOf(call: Call, final: ReadonlyMap<string, string[]>): SerialOperation {
    const { name, commands, result } = call;
    const isOk = typeof result !== 'string';
    const outcome = isOk ? 'ok' : result.startsWith('-UNKNOWN') ? 'unknown' : 'not-applied';
    const reads: SerialRead[] = [];
    const writes: SerialOperation['writes'][number][] = [];
    const write = (key: string, value: string, number: number) =>
      writes.push({ key, value, ttlMs: 0, version: number > 0 ? versionOf(number) : undefined });
    const read = (key: string, value: string | undefined, number: number) =>
      reads.push({ key, entry: value === undefined ? undefined : { value, version: versionOf(number) } });
    const copies: number[] = [];
    for (const [index, command] of commands.entries()) {
      const [verb, key, id] = command.split(' ') as [string, string, string];
      const reply = isOk ? result[index]! : [];
      const list = final.get(key) ?? [];
      if (verb === 'RPUSH') {
        const place = list.indexOf(id) + 1;
        copies.push(list.filter((each) => each === id).length);
        write(key, id, place);
        if (place > 0) read(key, list[place - 2], place - 1);
        if (isOk && Number(reply[0]) !== place) this.#violations.push(`${name} is not where its reply says`);
      } else if (verb === 'INCR') write(key, name, Number(reply[0]));
      else if (verb === 'SET') write(key, id, isOk ? Number(id) : 0);
      else if (isOk) read(key, reply.at(-1), verb === 'GET' ? Number(reply[0]) : reply.length);
      if (verb === 'LRANGE' && reply.some((each, at) => each !== list[at]))
        this.#violations.push(`${name} finds elements that were taken back`);
    }
    const allowed = { ok: [1], 'not-applied': [0], unknown: [0, 1] }[outcome];
    if (copies.some((count) => count !== copies[0] || !allowed.includes(count)))
      this.#violations.push(`${name} is ${outcome}, and has taken effect ${copies.join(' and ')} times`);
    return { ...call, kind: 'atomic', outcome, reads, writes };
  }
}

/** Returns the numbers that a reply holds, without its lengths and leading zeros. */
function valuesOf(reply: string): string[] {
  return reply.split(' ').flatMap((word) => /^:?0*(\d+)$/.exec(word)?.[1] ?? []);
}
