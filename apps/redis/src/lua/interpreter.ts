import type { ErrorReply, Reply } from '../resp/reply.js';
import type { Binaries } from './binaries.js';
import { bitLibrary } from './bit-library.js';
import { collectAllGarbage, globalsIndex, registryIndex } from './c-api.js';
import { decodeJson } from './json-decode.js';
import { encodeJson } from './json-encode.js';
import { Machine } from './machine.js';
import { msgpackLibrary } from './msgpack-library.js';
import { prelude } from './prelude.js';
import { type Call, redisLibrary } from './redis-library.js';
import { formatKey, oneLine, popReply } from './replies.js';
import type { Script, ScriptRun } from './script.js';
import { shebangError } from './shebang.js';
import { Stack } from './stack.js';
import { structLibrary } from './struct-library.js';
import type { TimeLimit } from './time-limit.js';
import { wideFormat, wideToNumber } from './wide-integers.js';

/** The error handler stays at the bottom of the stack. */
const handlerIndex = 1;

/** Lua with the libraries of Redis. After `compile` or `run` it must be reset, and after an exception it must not be used again. */
export class Interpreter {
  private readonly machine: Machine;
  private readonly stack: Stack;
  private readonly restore: () => void;
  private call: Call | undefined;

  constructor(
    binaries: Binaries,
    private readonly timeLimit: TimeLimit,
  ) {
    this.machine = new Machine(binaries, () => timeLimit.check());
    this.stack = new Stack(this.machine, this.machine.c.luaL_newstate());
    this.openLibraries();
    this.restore = this.machine.saveMemory();
  }

  /** The memory of WebAssembly cannot shrink, so only dropping the interpreter gives it back. */
  get hasGrown(): boolean {
    return this.machine.hasGrown;
  }

  reset(): void {
    this.call = undefined;
    this.restore();
  }

  /** Starts the clock, and leaves the script as a function on the stack, unless it returns an error. */
  compile({ source }: Script): ErrorReply | undefined {
    this.timeLimit.start();
    let body = source;
    if (source.toString('latin1', 0, 2) === '#!') {
      const lineEnd = source.indexOf('\n');
      const error = shebangError(lineEnd < 0 ? undefined : source.toString('latin1', 0, lineEnd));
      if (error !== undefined) return error;
      // The line break stays, so that errors name the right lines.
      body = source.subarray(lineEnd);
    }
    if (this.stack.load(body, '@user_script')) return undefined;
    return { error: `ERR Error compiling script (new function): ${oneLine(this.stack.text(-1))}` };
  }

  run(script: Script, { keys, args, seed, call }: ScriptRun): Reply {
    const { stack } = this;
    const error = this.compile(script);
    if (error !== undefined) return error;
    this.call = call;
    this.seedRandom(seed);
    this.setGlobal('KEYS', keys);
    this.setGlobal('ARGV', args);
    return stack.c.lua_pcall(stack.state, 0, 1, handlerIndex) === 0 ? popReply(stack) : this.failure(script);
  }

  private openLibraries(): void {
    const { stack } = this;
    const { c, state } = stack;
    c.luaL_openlibs(state);
    c.lua_pushvalue(state, globalsIndex);
    stack.wrapField('tonumber', wideToNumber);
    stack.pushField('string');
    stack.wrapField('format', wideFormat);
    c.lua_settop(state, 0);
    stack.load(Buffer.from(prelude), '=prelude');
    const redis = redisLibrary((words) => this.call!(words));
    for (const library of [
      redis,
      { encode: encodeJson, decode: decodeJson },
      bitLibrary,
      structLibrary,
      msgpackLibrary,
    ])
      stack.pushRecord(library, (run) => stack.pushFunction(run));
    stack.pushFunction(loadText);
    c.lua_pushlightuserdata(state, 0);
    if (c.lua_pcall(state, 7, 2, 0) !== 0) throw new Error(`Lua could not be set up: ${stack.text(-1)}`);
    c.lua_rawseti(state, registryIndex, formatKey);
    c.lua_gc(state, collectAllGarbage, 0);
  }

  private seedRandom(seed: number): void {
    const { stack } = this;
    stack.c.lua_pushvalue(stack.state, globalsIndex);
    stack.pushField('math');
    stack.pushField('randomseed');
    stack.pushNumber(seed % 2 ** 31);
    stack.c.lua_call(stack.state, 1, 0);
    stack.pop();
    stack.pop();
  }

  private setGlobal(name: string, strings: readonly Buffer[]): void {
    const { stack } = this;
    stack.pushString(name);
    stack.pushArray(strings, (bytes) => stack.pushString(bytes));
    stack.c.lua_rawset(stack.state, globalsIndex);
  }

  private failure({ sha }: Script): ErrorReply {
    const described = popReply(this.stack);
    // Lua leaves a bare message where it could not call the handler.
    if (!Array.isArray(described))
      return { error: `ERR Error running script ${sha}, ${lineOf(described as Buffer)}` };
    const [message, place] = described as [Buffer, Buffer?];
    return { error: lineOf(message) + (place ? ` script: ${sha}, on ${lineOf(place)}.` : '') };
  }
}

function lineOf(bytes: Buffer): string {
  return oneLine(bytes.toString('latin1'));
}

/** Implements `loadstring` for source text only, not for bytecode. */
function loadText(stack: Stack): number {
  stack.c.luaL_checklstring(stack.state, 1, 0);
  if (stack.load(Buffer.from(stack.view(1)), stack.text(stack.type(2) === 'string' ? 2 : 1))) return 1;
  stack.c.lua_pushnil(stack.state);
  stack.c.lua_pushvalue(stack.state, -2);
  return 2;
}
