import { describe, expect, test } from '@jest/globals';

import { type ErrorReply, nullArray, type Reply } from '../resp/reply.js';
import { scriptLineBytesMax, scriptReplyDepthMax } from './limits.js';
import { LuaLoader } from './lua.js';
import type { Script, ScriptRun } from './script.js';

/** The clocks advance by these steps at each reading, so that no test depends on the speed of the machine. */
const steps = { nowMs: 0, cpuMs: 0 };
const times = { nowMs: 0, cpuMs: 0 };
const lua = await new LuaLoader({
  nowMs: () => (times.nowMs += steps.nowMs),
  cpuMs: () => (times.cpuMs += steps.cpuMs),
}).get();

const script = (source: string): Script => ({ sha: 'SHA', source: Buffer.from(source, 'latin1') });

function run(source: string, options: Partial<ScriptRun & typeof steps> = {}): ReturnType<typeof lua.run> {
  const { nowMs = 0, cpuMs = 0, ...rest } = options;
  Object.assign(steps, { nowMs, cpuMs });
  return lua.run(script(source), { keys: [], args: [], seed: 1, call: () => 1, ...rest });
}

const errorOf = (source: string): string => (run(source).reply as ErrorReply).error;
const aborted = (reason: string): unknown => ({
  reply: { error: `REFUSED Script aborted: ${reason}. script: SHA` },
  isAborted: true,
});
const megabyte = "local s = ('x'):rep(1024):rep(1024) ";

describe('a script', () => {
  test('passes every byte of the largest value to a command and back', () => {
    const value = Buffer.alloc(1024 * 1024, Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)));
    const { reply } = run("return redis.call('echo', ARGV[1])", {
      args: [value],
      call: (words) => words[1]!,
    });
    expect(value.equals(reply as Buffer)).toBe(true);
  });

  test('leaves its reply and its commands unchanged by later scripts', () => {
    let command: readonly Buffer[] = [];
    const { reply } = run("redis.call('set', 'first') return 'first'", {
      call: (words) => (command = words),
    });
    run("redis.call('del', 'other') return 'other'");
    expect([reply, ...command].map((bytes) => (bytes as Buffer).toString())).toEqual([
      'first',
      'set',
      'first',
    ]);
  });

  test('sees maps, large integers and a null array as RESP2 has them', () => {
    const call = (): Reply => [{ map: [[1, [2]]] }, 2n ** 60n, nullArray];
    expect(run("return redis.call('x')", { call }).reply).toEqual([[1, [2]], 2n ** 60n, null]);
  });

  test("runs with Upstash's flag allow-key-locking", () => {
    expect(run('#!lua flags=allow-key-locking\nreturn 1').reply).toBe(1);
  });

  test('is checked without being run', () => {
    expect(lua.check(script("error('ran')"))).toBeUndefined();
    expect(lua.check(script('\nreturn ('))).toEqual({
      error: "ERR Error compiling script (new function): user_script:2: unexpected symbol near '<eof>'",
    });
  });

  test.each([
    ["return cmsgpack.unpack(('\\145'):rep(1e4))", 'too many nested data structures (1001)'],
    ['redis.setresp(3)', 'only redis.setresp(2)'],
    ['#!lua flags=no-writes\nreturn 1', 'Unexpected flag in script shebang: no-writes'],
    ['return load', "nonexistent global variable 'load'"],
    ['error({})', 'ERR unknown error'],
  ])('is told what is missing: %j', (source, message) => {
    expect(errorOf(source)).toContain(message);
  });

  test('cannot hide a fault of the gateway with pcall', () => {
    const call = (): Reply => {
      throw new RangeError('a fault');
    };
    expect(() => run("pcall(redis.call, 'x')", { call })).toThrow('a fault');
    expect(run('return 1').reply).toBe(1);
  });
});

describe('scripts share nothing', () => {
  const observe = `return {
    ('a'):upper(), tostring(rawget(_G, 'left')), tostring(string.left), (pcall(function() return left end)),
    redis.call('x'), math.random(1e9), #KEYS, collectgarbage('setpause', 200), collectgarbage('count') * 1024
  }`;

  test.each([
    "rawset(_G, 'left', 1)",
    'setmetatable(_G, nil)',
    'string.left = 1 redis.call = nil',
    "getmetatable('').__index = {}",
    'setfenv(0, {}) setfenv(pcall, {})',
    'math.randomseed(7) math.random()',
    "collectgarbage('setpause', 1) collectgarbage('stop')",
    "KEYS[1] = 'left' error('ended early')",
    `string.left = 1 ${megabyte} local t = {} for i = 1, 20 do t[i] = s .. i end`,
  ])('after %j', (source) => {
    const before = run(observe);
    expect(before.reply).toHaveLength(9);
    expect(run(source).isAborted).toBe(false);
    expect(run(observe)).toEqual(before);
  });
});

describe('a script is aborted, and the next one runs,', () => {
  const expectAborted = (result: unknown, reason: string): void => {
    expect(result).toEqual(aborted(reason));
    expect(run('return 1')).toEqual({ reply: 1, isAborted: false });
  };

  test.each([
    'while true do end',
    'while true do pcall(function() while true do end end) end',
    'local function spin() while true do end end while true do xpcall(spin, spin) end',
    'while true do coroutine.resume(coroutine.create(function() while true do end end)) end',
    "while true do redis.call('x') end",
    "return ('a'):rep(40):find(('a*'):rep(40) .. 'b')",
    "return (''):rep(2^31 - 1)",
    'table.insert({}, -2^31 + 1, 1)',
    "getmetatable('').__tostring = function() while true do end end error('x')",
  ])('when its time is over: %j', (source) => {
    expectAborted(run(source, { nowMs: 20, cpuMs: 100 }), 'it ran for more than 250 ms');
  });

  test.each([
    "local s = 'x' while true do pcall(function() s = s .. s end) end",
    `${megabyte} local t = {} for i = 1, 100 do t[i] = s .. i end`,
  ])('when its memory is full: %j', (source) => {
    expectAborted(run(source), 'it needed more than 64 MiB of memory');
  });

  const repeated = `${megabyte} local t = {} for i = 1, 17 do t[i] = s end`;
  test.each([
    [`${repeated} return t`, 'its reply'],
    ['local t = {} for i = 1, 3e5 do t[i] = 1 end return t', 'its reply'],
    [`${repeated} pcall(redis.call, unpack(t))`, 'a command'],
    [`${repeated} pcall(cjson.encode, t)`, 'a JSON text'],
  ])('when it copies out too much: %j', (source, what) => {
    expectAborted(run(source), `${what} was larger than 16 MiB`);
  });

  test('when a pattern recurses beyond the stack', () => {
    expectAborted(run("return ('a'):rep(1e5):find(('a?'):rep(1e5))"), 'it nested calls too deeply');
  });

  test('when it hits the overflow in the unpack of Lua 5.1', () => {
    expectAborted(
      run('return unpack({}, 0, 2^31 - 1)'),
      'the interpreter failed (memory access out of bounds)',
    );
  });
});

describe('the limits', () => {
  const counting = "for i = 1, 100 do redis.call('x') end return 1";

  test('do not count the time that a busy machine gives to other processes', () => {
    expect(run(counting, { nowMs: 1000, cpuMs: 1 })).toEqual({ reply: 1, isAborted: false });
  });

  test('do not count the CPU time of other threads', () => {
    expect(run(counting, { nowMs: 1, cpuMs: 1000 })).toEqual({ reply: 1, isAborted: false });
  });

  test('end an endless loop by the real clocks too', async () => {
    const result = (await new LuaLoader().get()).run(script('while true do end'), {
      keys: [],
      args: [],
      seed: 1,
      call: () => 1,
    });
    expect(result).toEqual(aborted('it ran for more than 250 ms'));
  });

  test('end a table that holds itself with an error in its innermost array', () => {
    let expected: Reply = { error: 'ERR reached lua stack limit' };
    for (let level = 0; level < scriptReplyDepthMax; level++) expected = [expected];
    expect(run('local t = {} t[1] = t return t')).toEqual({ reply: expected, isAborted: false });
  });

  test('cut a very long error', () => {
    expect(errorOf(`${megabyte} return {err = s}`)).toHaveLength(scriptLineBytesMax);
  });
});
