import { expect, test } from '@jest/globals';

import type { Reply } from '../resp/reply.js';
import { LuaLoader } from './lua.js';

const raised = (message: string): Reply => ({
  error: `ERR user_script:1: ${message} script: SHA, on @user_script:1.`,
});

/** What redis-server 7.0.15 answers to `EVAL script 1 key "a\0\xff\r\n"`, with `SHA` for the script's hash. */
const answers: [script: string, reply: unknown][] = [
  ['return', null],
  ['return 1, 2', 1],
  ['return 3.99', 3],
  [
    'return {-3.99, -0.5, 2^53, -2^62, 2^63, 1/0, 0/0}',
    [
      -3,
      0,
      9007199254740992n,
      -4611686018427387904n,
      -9223372036854775808n,
      -9223372036854775808n,
      -9223372036854775808n,
    ],
  ],
  ["return {true, false, 'a', nil, 'b'}", [1, null, 'a']],
  [
    "return {1, {2, {}}, {ok='fine'}, {err='BAD thing'}, {a=1}, tostring}",
    [1, [2, []], { status: 'fine' }, { error: 'BAD thing' }, [], null],
  ],
  ["return {ok='a\\r\\nb\\0c'}", { status: 'a  b' }],
  ["return {err='a\\r\\nb'}", { error: 'a  b' }],
  ["return {err='oops'}", { error: 'oops' }],
  ["return {err='-X y\\r\\n'}", { error: '-X y' }],
  ["return {err=''}", { error: '' }],
  ["return {err=1, ok=2, 'x'}", ['x']],
  ["return {err='E first', ok='second'}", { error: 'E first' }],
  ['return {double=0.1}', '0.10000000000000001'],
  ['return {map={a=1}}', ['a', 1]],
  ['return {set={a=true}}', ['a']],
  ["return {big_number='123'}", '123'],
  ['return setmetatable({}, {__index=function() return 1 end})', []],
  [
    "return {KEYS[1], ARGV[1], #ARGV[1], #KEYS, #ARGV, '\\0\\255'}",
    ['key', 'a\u0000\xff\r\n', 5, 1, 1, '\u0000\xff'],
  ],
  ["return redis.call('echo', ARGV[1])", 'a\u0000\xff\r\n'],
  [
    "return {redis.call('echo', 1), redis.call('echo', 0.1), redis.call('echo', 1700000000123456), redis.call('echo', 1e17), redis.call('echo', 2^53), redis.call('echo', -1/0), redis.call('echo', 0), redis.call('echo', 1e-7)}",
    [
      '1',
      '0.10000000000000001',
      '1700000000123456',
      '1e+17',
      '9007199254740992',
      '-inf',
      '0',
      '9.9999999999999995e-08',
    ],
  ],
  ["return redis.call('echo', -0)", '-0'],
  ["return redis.call('ping')", { status: 'PONG' }],
  ["return redis.call('ping').ok", 'PONG'],
  ["return redis.call('get', 'missing') == false", 1],
  ["return redis.call('mget', 'missing', 'missing')", [null, null]],
  ["return type(redis.call('exists', 'missing'))", 'number'],
  [
    "return redis.call('incrby', 'missing', 'x')",
    { error: 'ERR value is not an integer or out of range script: SHA, on @user_script:1.' },
  ],
  [
    "local a = 1\nredis.call('incrby', 'missing', 'x')\nreturn a",
    { error: 'ERR value is not an integer or out of range script: SHA, on @user_script:2.' },
  ],
  ["return redis.pcall('incrby', 'missing', 'x')", { error: 'ERR value is not an integer or out of range' }],
  ["return redis.pcall('incrby', 'missing', 'x').err", 'ERR value is not an integer or out of range'],
  [
    "return {pcall(redis.call, 'incrby', 'missing', 'x')}",
    [null, 'ERR value is not an integer or out of range'],
  ],
  [
    "return {xpcall(function() redis.call('incrby', 'missing', 'x') end, function(e) return e.err end)}",
    [null, 'ERR value is not an integer or out of range'],
  ],
  ["return coroutine.wrap(function() coroutine.yield(redis.call('echo', 'a')) end)()", 'a'],
  [
    'return redis.call()',
    {
      error:
        'ERR Please specify at least one argument for this redis lib call script: SHA, on @user_script:1.',
    },
  ],
  ['return redis.pcall()', { error: 'ERR Please specify at least one argument for this redis lib call' }],
  [
    "return redis.call('echo', {})",
    {
      error:
        'ERR Lua redis lib command arguments must be strings or integers script: SHA, on @user_script:1.',
    },
  ],
  [
    "return redis.call('echo', true)",
    {
      error:
        'ERR Lua redis lib command arguments must be strings or integers script: SHA, on @user_script:1.',
    },
  ],
  [
    "return redis.pcall('echo', nil)",
    { error: 'ERR Lua redis lib command arguments must be strings or integers' },
  ],
  ["return redis.error_reply('oops')", { error: 'ERR oops' }],
  ["return redis.error_reply('MY own text\\r\\n')", { error: 'MY own text' }],
  ["return redis.error_reply('-MY own')", { error: 'MY own' }],
  ['return redis.error_reply()', { error: 'ERR wrong number or type of arguments' }],
  ["return redis.status_reply('FINE')", { status: 'FINE' }],
  ['return redis.status_reply(1)', { error: 'ERR wrong number or type of arguments' }],
  [
    "return {redis.sha1hex(''), redis.sha1hex(ARGV[1]), redis.sha1hex(1), redis.sha1hex({})}",
    [
      'da39a3ee5e6b4b0d3255bfef95601890afd80709',
      '8223b3c4032589022e9ab28bacc6fd260f74671d',
      '356a192b7913b04c54574d18c28d46e6395428ab',
      'da39a3ee5e6b4b0d3255bfef95601890afd80709',
    ],
  ],
  ['return redis.sha1hex()', { error: 'ERR wrong number of arguments script: SHA, on @user_script:1.' }],
  [
    "return {redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING, redis.replicate_commands(), redis.log(redis.LOG_DEBUG, 'x')}",
    [0, 1, 2, 3, 1],
  ],
  ['redis.setresp(2) return 1', 1],
  ["error('boom')", raised('boom')],
  ["error('boom', 0)", { error: 'ERR boom script: SHA, on @user_script:1.' }],
  ["error('a\\nb')", raised('a b')],
  ["error('a\\0b')", raised('a')],
  ['error()', { error: 'ERR nil script: SHA, on @user_script:1.' }],
  ['error(42)', raised('42')],
  ["error({err='MY own'})", { error: 'MY own script: SHA, on @user_script:1.' }],
  ["error(redis.error_reply('MY own'))", { error: 'MY own script: SHA, on @user_script:1.' }],
  ["assert(false, 'no')", raised('no')],
  [
    'local function f()\n  return nil + 1\nend\nreturn f()',
    {
      error:
        'ERR user_script:2: attempt to perform arithmetic on a nil value script: SHA, on @user_script:2.',
    },
  ],
  ["return ('x'):rep()", raised("bad argument #1 to 'rep' (number expected, got no value)")],
  ["return {pcall(error, 'x')}", [null, 'x']],
  ["return {pcall(function() error('x') end)}", [null, 'user_script:1: x']],
  ['return {pcall(function() return 1, 2 end)}', [1, 1, 2]],
  ["return select('#', pcall(function() return nil, nil end))", 3],
  ['local function f() return 1 + f() end return f()', raised('stack overflow')],
  [
    'coroutine.yield()',
    { error: 'ERR attempt to yield across metamethod/C-call boundary script: SHA, on @user_script:1.' },
  ],
  ['return missing', raised("Script attempted to access nonexistent global variable 'missing'")],
  ['missing = 1', raised('Attempt to modify a readonly table')],
  ['function f() end', raised('Attempt to modify a readonly table')],
  ['return _G[1]', raised("Script attempted to access nonexistent global variable '1'")],
  ['return os', raised("Script attempted to access nonexistent global variable 'os'")],
  ['return io', raised("Script attempted to access nonexistent global variable 'io'")],
  ['return debug', raised("Script attempted to access nonexistent global variable 'debug'")],
  ['return print', raised("Script attempted to access nonexistent global variable 'print'")],
  ['return require', raised("Script attempted to access nonexistent global variable 'require'")],
  ['return dofile', raised("Script attempted to access nonexistent global variable 'dofile'")],
  ['return loadfile', raised("Script attempted to access nonexistent global variable 'loadfile'")],
  ['return newproxy', raised("Script attempted to access nonexistent global variable 'newproxy'")],
  ['return package', raised("Script attempted to access nonexistent global variable 'package'")],
  [
    'return (',
    { error: "ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'" },
  ],
  [
    "return 'a",
    { error: "ERR Error compiling script (new function): user_script:1: unfinished string near '<eof>'" },
  ],
  [
    '\u001bLuaQ',
    { error: "ERR Error compiling script (new function): user_script:1: unexpected symbol near 'char(27)'" },
  ],
  ["return loadstring('return 1 + 1')()", 2],
  ["return {select(2, loadstring('return ('))}", ['[string "return ("]:1: unexpected symbol near \'<eof>\'']],
  [
    "return loadstring('error(\"x\")', 'name')()",
    { error: 'ERR [string "name"]:1: x script: SHA, on name:1.' },
  ],
  ['return loadstring(string.dump(function() end)) == nil', 1],
  ['#!lua\nreturn 1', 1],
  [
    "#!lua flags=allow-oom,allow-stale\nerror('x')",
    { error: 'ERR user_script:2: x script: SHA, on @user_script:2.' },
  ],
  ['#!lua flags=what\nreturn 1', { error: 'ERR Unexpected flag in script shebang: what' }],
  ['#!lua name=x\nreturn 1', { error: 'ERR Unknown lua shebang option: name=x' }],
  ['#!python\nreturn 1', { error: 'ERR Unexpected engine in script shebang: #!python' }],
  ['#!lua', { error: 'ERR Invalid script shebang' }],
  [
    "return {_VERSION, tostring(1e15), tostring(0.1), tostring(2^53), 10 / 2 .. '', tostring(1/0), -7 % 3, 1700000000123 % 1000}",
    ['Lua 5.1', '1e+15', '0.1', '9.007199254741e+15', '5', 'inf', 2, 123],
  ],
  [
    "return {tonumber('1700000000123'), tonumber('0x10'), tonumber(' 1e3 '), tonumber('z', 36), tonumber('x') == nil}",
    [1700000000123, 16, 1000, 35, 1],
  ],
  [
    "return {tonumber('ffffffffff', 16), tonumber('0xffffffffff'), tonumber('1700000000123', 10), tonumber('zzzzzzzzz', 36), tonumber('12', 2) == nil}",
    [1099511627775, 1099511627775, 1700000000123, 101559956668415, 1],
  ],
  [
    "return string.format('%d %i %d %5d|%-5d|%05d %+d', 1700000000123, -1700000000123, 3.9, 1, 2, -3, 4)",
    '1700000000123 -1700000000123 3     1|2    |-0003 +4',
  ],
  [
    "return string.format('%x %X %o %u %#x %016x %x', 2^40 + 255, 2^40 + 255, 2^40, 2^40, 2^40, 2^40, -1)",
    '100000000ff 100000000FF 20000000000000 1099511627776 0x10000000000 0000010000000000 ffffffffffffffff',
  ],
  [
    "return string.format('%20d|%-20d|%020d|%+d|% d|%.15d|%d', 2^40, 2^40, -2^40, 2^40, 2^40, 2^40, '1700000000123')",
    '       1099511627776|1099511627776       |-0000001099511627776|+1099511627776| 1099511627776|001099511627776|1700000000123',
  ],
  [
    "return string.format('%%d %s %.2f %g %q %c %.0f %d', 'a', 1/3, 1e20, 'a\\n', 65, 2^53, 2^31)",
    '%d a 0.33 1e+20 "a\\\n" A 9007199254740992 2147483648',
  ],
  ["return ('%d'):format(2^62)", '4611686018427387904'],
  ["return string.format('%d', 'x')", raised("bad argument #2 to 'format' (number expected, got string)")],
  ["return string.format('%d')", raised("bad argument #2 to 'format' (no value)")],
  ["return string.format('%y', 1)", raised("invalid option '%y' to 'format'")],
  ["return {('abc'):sub(2, math.huge)}", ['']],
  ["return {string.gsub('a b', '%w', '%0%0'), string.match('k:12', '(%a):(%d+)')}", ['aa bb', 'k', '12']],
  [
    "local t = {3, 1, 2} table.sort(t) table.insert(t, 4) return {table.concat(t, ','), table.getn(t), unpack(t)}",
    ['1,2,3,4', 4, 1, 2, 3, 4],
  ],
  ["return {'a' < 'B', 'a\\0a' < 'a\\0b', '\\200' > 'z'}", [null, 1, 1]],
  [
    'return {math.floor(1700000000123.5), math.ceil(1.2), math.max(1, 2), math.fmod(7, 3), math.pow(2, 40), math.mod(7, 3)}',
    [1700000000123, 2, 2, 1, 1099511627776, 1],
  ],
  ['local function f(...) return arg.n end return f(1, 2)', 2],
  [
    "return {bit.tobit(2^32 + 5), bit.bnot(0), bit.band(7, 6, 12), bit.bor(1, 2, 4), bit.bxor(5, 1), bit.tobit(1.5), bit.tobit(2.5), bit.tobit(-1.7), bit.band('3', 1)}",
    [5, -1, 4, 7, 4, 2, 2, -2, 1],
  ],
  [
    'return {bit.lshift(1, 31), bit.rshift(-1, 28), bit.rshift(-1, 0), bit.arshift(-256, 4), bit.rol(0x12345678, 12), bit.ror(0x12345678, 12), bit.rol(5, 0), bit.bswap(0x12345678)}',
    [-2147483648, 15, -1, -16, 1164411171, 1736516421, 5, 2018915346],
  ],
  [
    'return {bit.tohex(255), bit.tohex(-1, -4), bit.tohex(0x1234, 2), bit.tohex(1, 20), bit.tohex(1, 0)}',
    ['000000ff', 'FFFF', '34', '00000001', ''],
  ],
  ["return {struct.unpack('Bc0I', struct.pack('Bc0I', 3, 'abc', '7'))}", ['abc', 7, 9]],
  [
    "return {struct.pack('>!4bi3sxdf<lH', -1, -2, 'a', 1.5, 2, -2^40, 258):byte(1, -1)}",
    [
      255, 0, 0, 255, 255, 254, 97, 0, 0, 0, 0, 0, 63, 248, 0, 0, 0, 0, 0, 0, 64, 0, 0, 0, 0, 0, 0, 0, 0, 255,
      255, 255, 2, 1,
    ],
  ],
  [
    "return {struct.unpack('>hsl', struct.pack('>bhsl', 0, -2, 'a', -2^40), 2)}",
    [-2, 'a', -1099511627776, 14],
  ],
  ["return struct.size('!bdc3i')", 24],
  [
    "return struct.unpack('Ic0', '\\255\\255\\255\\255')",
    raised("bad argument #2 to 'unpack' (data string too short)"),
  ],
  ["return struct.pack('i33', 1)", raised('integral size 33 is larger than limit of 32')],
  ["return struct.pack('c2', 'a')", raised("bad argument #3 to 'pack' (string too short)")],
  ["return struct.size('s')", raised("bad argument #1 to 'size' (option 's' has no fixed size)")],
  [
    "return {cmsgpack.pack({1, -33, 300, -40000, 2^40, 1.5, 0.1, true}, {a='b'}):byte(1, -1)}",
    [
      152, 1, 208, 223, 205, 1, 44, 210, 255, 255, 99, 192, 207, 0, 0, 1, 0, 0, 0, 0, 0, 202, 63, 192, 0, 0,
      203, 63, 185, 153, 153, 153, 153, 153, 154, 195, 129, 161, 97, 161, 98,
    ],
  ],
  [
    "return {cmsgpack.unpack(cmsgpack.pack({1, -33, 300, -40000, 2^40, 1.5, 0.1, true}, {a='b'}))}",
    [[1, -33, 300, -40000, 1099511627776, 1, 0, 1], []],
  ],
  ["return {cmsgpack.unpack_one('\\1\\2')}", [1, 1]],
  ["return {cmsgpack.unpack_limit('\\1\\2\\3', 5, 1)}", [-1, 2, 3]],
  ["return cmsgpack.unpack('\\221\\255\\255\\255\\255')", raised('Missing bytes in input.')],
  ["return cmsgpack.unpack('\\193')", raised('Bad data format in input.')],
  ['return cmsgpack.pack()', raised("bad argument #0 to 'pack' (MessagePack pack needs input.)")],
  ['return bit.band({})', raised("bad argument #1 to 'band' (number expected, got table)")],
  [
    "return cjson.encode({1, 'a', true, false, cjson.null, {}, {a={1.5}}, 1700000000123, 2^53})",
    '[1,"a",true,false,null,{},{"a":[1.5]},1700000000123,9.007199254741e+15]',
  ],
  [
    "return cjson.encode('\\0\\1\\b\\t\\n\\f\\r\"\\\\/\\127\\128\\255 !#~')",
    '"\\u0000\\u0001\\b\\t\\n\\f\\r\\"\\\\\\/\\u007f\x80\xff !#~"',
  ],
  [
    'return {cjson.encode({[1]=1, [3]=3}), cjson.encode({[0]=1}), cjson.encode({[1.5]=1}), cjson.encode(nil)}',
    ['[1,null,3]', '{"0":1}', '{"1.5":1}', 'null'],
  ],
  ['return cjson.encode({[100]=1})', raised('Cannot serialise table: excessively sparse array')],
  [
    'return cjson.encode({[true]=1})',
    raised('Cannot serialise boolean: table key must be a number or string'),
  ],
  ['return cjson.encode(0/0)', raised('Cannot serialise number: must not be NaN or Inf')],
  ['return cjson.encode(tostring)', raised('Cannot serialise function: type not supported')],
  ['return cjson.encode()', raised("bad argument #1 to 'encode' (expected 1 argument)")],
  ['local t = {} t[1] = t return cjson.encode(t)', raised('Cannot serialise, excessive nesting (1001)')],
  [
    'local v = cjson.decode(\' {"a": [1, -2.5e1, "x", true, false, null], "b": {}} \') return {v.a, v.a[6] == cjson.null, #v.a, type(v.b), type(cjson.null)}',
    [[1, -25, 'x', 1, null, null], 1, 6, 'table', 'userdata'],
  ],
  [
    'return cjson.decode(\'"\\\\u00e9\\\\ud83d\\\\ude00\\\\u0000\\\\n\\\\/\\255"\')',
    '\xc3\xa9\xf0\x9f\x98\x80\u0000\n/\xff',
  ],
  ['return cjson.decode(cjson.encode(ARGV[1]))', 'a\u0000\xff\r\n'],
  ['return cjson.decode(12)', 12],
  ["return cjson.decode('')", raised('Expected value but found T_END at character 1')],
  ['return cjson.decode(\'{"a" 1}\')', raised('Expected colon but found T_NUMBER at character 6')],
  [
    "return cjson.decode('{a:1}')",
    raised('Expected object key string but found invalid token at character 2'),
  ],
  ["return cjson.decode('[1,]')", raised('Expected value but found T_ARR_END at character 4')],
  ["return cjson.decode('[1 2]')", raised('Expected comma or array end but found T_NUMBER at character 4')],
  [
    'return cjson.decode(\'{"a":1]\')',
    raised('Expected comma or object end but found T_ARR_END at character 7'),
  ],
  ["return cjson.decode('1 1')", raised('Expected the end but found T_NUMBER at character 3')],
  ["return cjson.decode('\"a')", raised('Expected value but found unexpected end of string at character 3')],
  ['return cjson.decode(\'"\\\\x"\')', raised('Expected value but found invalid escape code at character 2')],
  [
    'return cjson.decode(\'"\\\\ud83d"\')',
    raised('Expected value but found invalid unicode escape code at character 2'),
  ],
  ["return cjson.decode('nope')", raised('Expected value but found invalid token at character 1')],
  ['return cjson.decode(false)', raised("bad argument #1 to 'decode' (string expected, got boolean)")],
  [
    "return cjson.decode(('['):rep(1001))",
    raised('Found too many nested data structures (1001) at character 1001'),
  ],
  ["return {pcall(cjson.decode, '{')}", [null, 'Expected object key string but found T_END at character 2']],
  [
    "return string.format('%d %.3d %5.3d|%#o %#X %d %x', -1, -7, -7, 2^40, 2^40, 0/0, 2^63)",
    '-1 -007  -007|020000000000000 0X10000000000 -9223372036854775808 8000000000000000',
  ],
  ['return tonumber()', raised("bad argument #1 to 'tonumber' (value expected)")],
  ["return tonumber('1', 99)", raised("bad argument #2 to 'tonumber' (base out of range)")],
  [
    "return {tonumber(4294967295), tonumber('ffffffff', 16), tonumber(nil) == nil}",
    [4294967295, 4294967295, 1],
  ],
];

const loader = new LuaLoader({ nowMs: () => 0, cpuMs: () => 0 });

test.each(answers)('answers as Redis does: %j', async (script, expected) => {
  const { reply, isAborted } = (await loader.get()).run(
    { sha: 'SHA', source: Buffer.from(script, 'latin1') },
    { keys: [Buffer.from('key')], args: [Buffer.from('a\0\xff\r\n', 'latin1')], seed: 1, call },
  );
  expect({ reply: asRead(reply), isAborted }).toEqual({ reply: expected, isAborted: false });
});

function call([name, first]: readonly Buffer[]): Reply {
  const replies: Record<string, Reply | undefined> = {
    echo: first,
    ping: { status: 'PONG' },
    mget: [null, null],
    exists: 0,
    incrby: { error: 'ERR value is not an integer or out of range' },
  };
  return replies[String(name)] ?? null;
}

/** The reply as a client of RESP2 reads it. */
function asRead(reply: Reply): unknown {
  if (reply === null || typeof reply !== 'object') return reply;
  if (ArrayBuffer.isView(reply)) return Buffer.from(reply).toString('latin1');
  if ('length' in reply) return reply.map(asRead);
  return 'map' in reply ? reply.map.flat().map(asRead) : reply;
}
