import type { SeededRandom } from '@kv/testing';

import { collectionCommand } from './random-collection-commands.js';
import type { Word } from './raw-client.js';

const integers = ['0', '1', '-1', '7', '9223372036854775807', '-9223372036854775808', '9223372036854775800'];
const nonIntegers = ['', 'abc', '1.5', '01', '+1', '-0', ' 1', '9223372036854775808', '\0\xff\r\n'];
const scripts = [
  "return redis.call('get', KEYS[1])",
  "return redis.call('incrby', KEYS[1], ARGV[1])",
  "return {redis.pcall('incr', KEYS[1]), redis.call('type', KEYS[1]), redis.call('exists', KEYS[1])}",
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end",
  "redis.call('set', KEYS[1], ARGV[1], 'KEEPTTL') return redis.call('decr', KEYS[1])",
  "return redis.call('set', KEYS[1], ARGV[1], 'NX', 'GET')",
  "return redis.pcall('set', KEYS[1])",
  'return {',
];

/** Commands within the gateway's scope, many of them with a wrong argument. */
export class RandomCommands {
  readonly #random: SeededRandom;
  readonly #usedTimes = new Set<number>();
  readonly #nowMs = Date.now();

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Returns one command, a transaction, or a script that calls commands. */
  next(): Word[][] {
    const random = this.#random;
    const command = (): Word[] => {
      const words =
        random.below(3) === 0 ? this.#command(this.#key(), () => this.#key()) : collectionCommand(random);
      // Without their count, these commands would pick one member at random.
      const mayBeCut = words.length > 1 && !/RAND|SPOP/.test(String(words[0]));
      return mayBeCut && random.below(20) === 0 ? words.slice(0, -1) : words;
    };
    const choice = random.below(8);
    if (choice > 1) return [command()];
    if (choice === 1) {
      const words = collectionCommand(random);
      const keys = [...new Set(words.filter((word) => /^(?:a|b|absent|lex|[a-z]+[12])$/.test(word)))].slice(
        random.pick([0, 0, 1]),
      );
      return [['EVAL', 'return redis.pcall(unpack(ARGV))', keys.length, ...keys, ...words]];
    }
    const watch = random.pick([
      [],
      [],
      [['WATCH', this.#key(), 'set1']],
      [['WATCH', this.#key()], ['UNWATCH']],
    ]);
    const commands = Array.from({ length: random.below(4) }, command);
    return [...watch, ['MULTI'], ...commands, [random.pick(['EXEC', 'EXEC', 'EXEC', 'DISCARD'])]];
  }

  #key(): string {
    return this.#random.pick(['a', 'b', 'c\0\xff']);
  }

  #command(key: string, otherKey: () => string): Word[] {
    const pick = <T>(from: readonly T[]): T => this.#random.pick(from);
    const value = (): string => pick(pick([integers, integers, nonIntegers]));
    const some = (make: () => Word[]): Word[] => Array.from({ length: pick([0, 1, 1, 2, 3]) }, make).flat();
    const lifetime = (): Word[] => {
      const unit = pick(['EX', 'px', 'EXAT', 'PXAT']);
      return [unit, this.#time(unit)];
    };
    const expire = (name: string, unit: string) => () => [
      name,
      key,
      this.#time(unit),
      ...some(() => [pick(['NX', 'xx', 'GT', 'LT', 'no'])]),
    ];
    return pick<() => Word[]>([
      () => [pick(['GET', 'get', 'STRLEN', 'TYPE', 'TTL', 'PTTL', 'GETDEL', 'PERSIST', 'INCR', 'DECR']), key],
      () => [pick(['MGET', 'EXISTS', 'DEL', 'UNLINK']), key, ...some(() => [otherKey()])],
      () => [pick(['SET', 'SETNX', 'GETSET', 'MSET', 'INCRBY', 'DECRBY']), key, value()],
      () => [
        'SET',
        key,
        value(),
        ...some(() => pick([lifetime, lifetime, () => [pick(['NX', 'XX', 'get', 'KEEPTTL', 'EX', 'no'])]])()),
      ],
      () => ['SET', key, value(), pick(['NX', 'XX', 'GET', 'KEEPTTL'])],
      () =>
        pick([
          ['SETEX', key, this.#time('EX'), value()],
          ['PSETEX', key, this.#time('PX'), value()],
        ]),
      () => ['GETEX', key, ...some(() => pick([lifetime, () => [pick(['PERSIST', 'KEEPTTL', 'PX'])]])())],
      pick([
        expire('EXPIRE', 'EX'),
        expire('PEXPIRE', 'PX'),
        expire('EXPIREAT', 'EXAT'),
        expire('PEXPIREAT', 'PXAT'),
      ]),
      () => [pick(['TTL', 'PTTL', 'GET']), key],
      () => ['EVAL', pick(scripts), pick([1, 1, 1, 1, 1, -1, 9, 'x']), key, value()],
      () =>
        pick([
          ['PING'],
          ['PING', value()],
          ['ECHO', value()],
          ['CLIENT', 'GETNAME'],
          ['EVALSHA', 'f'.repeat(40), 0],
        ]),
    ])();
  }

  /** No two times lie within 1,000 s of each other, so GT and LT decide alike however slowly the test runs. */
  #time(unit: string): Word {
    if (this.#random.below(5) === 0) return this.#random.pick(['0', '-5', 'abc', '-9223372036854775808']);
    const isAbsolute = unit.toUpperCase().endsWith('AT');
    if (isAbsolute && this.#random.below(5) === 0) return 1;
    let thousands;
    do thousands = 1 + this.#random.below(100_000);
    while (this.#usedTimes.has(thousands));
    this.#usedTimes.add(thousands);
    const ms = thousands * 1_000_000 + (isAbsolute ? this.#nowMs : 0);
    return unit.toUpperCase().startsWith('E') ? Math.floor(ms / 1000) : ms;
  }
}
