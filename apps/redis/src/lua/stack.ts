import { type CApi, type TypeName, typeNames } from './c-api.js';
import { type Machine, outOfMemory } from './machine.js';

/** A function of a library. It finds its arguments on the stack, pushes its results and returns their number. */
export type HostFunction = (stack: Stack) => number;

/** Binary data. In a string, each character stands for one byte (latin1). */
export type Bytes = Uint8Array | string;

/** The stack of one Lua thread, with the steps of the C API that pass through the memory. */
export class Stack {
  readonly c: CApi;

  constructor(
    private readonly machine: Machine,
    readonly state: number,
  ) {
    this.c = machine.c;
  }

  get top(): number {
    return this.c.lua_gettop(this.state);
  }

  pop(): void {
    this.c.lua_settop(this.state, -2);
  }

  /** Enforces the time limit during long work in JavaScript. Calls into Lua check the time by themselves. */
  checkTime(): void {
    this.machine.checkTime();
  }

  /** Makes room for one more level of a nested table. The C API does not check its stack by itself. */
  reserve(): void {
    if (this.c.lua_checkstack(this.state, 4) === 0) this.raise('stack overflow');
  }

  type(index: number): TypeName {
    return typeNames[this.c.lua_type(this.state, index)] ?? 'nil';
  }

  number(index: number): number {
    return this.c.lua_tonumber(this.state, index);
  }

  boolean(index: number): boolean {
    return this.c.lua_toboolean(this.state, index) !== 0;
  }

  /**
   * Returns the bytes of a string or a number, valid until the next call into Lua. A number on the stack is converted to a string in place.
   */
  view(index: number): Buffer {
    const { machine } = this;
    const start = this.c.lua_tolstring(this.state, index, machine.scratch);
    return machine.memory.subarray(start, start + machine.memory.readUInt32LE(machine.scratch));
  }

  text(index: number): string {
    return this.view(index).toString('latin1');
  }

  pushNumber(value: number): void {
    this.c.lua_pushnumber(this.state, value);
  }

  pushBoolean(value: boolean): void {
    this.c.lua_pushboolean(this.state, Number(value));
  }

  pushString(bytes: Bytes): void {
    const pointer = this.copyIn(bytes);
    this.c.lua_pushlstring(this.state, pointer, bytes.length);
    this.machine.c.free(pointer);
  }

  replaceByString(index: number, bytes: Bytes): void {
    this.pushString(bytes);
    this.c.lua_replace(this.state, index);
  }

  /** Replaces a C function in the table on top. The original runs in the wrapper's frame, so its errors keep their name and line. */
  wrapField(name: string, wrap: (original: HostFunction) => HostFunction): void {
    this.pushField(name);
    const original = this.machine.c.__indirect_function_table.get(this.c.lua_tocfunction(this.state, -1));
    this.replaceByString(-2, name);
    this.pushFunction(wrap(({ state }) => original(state) as number));
    this.c.lua_rawset(this.state, -3);
  }

  pushFunction(run: HostFunction): void {
    // A coroutine has a stack of its own, so the state is taken from each call.
    const pointer = this.machine.addFunction((state) => run(new Stack(this.machine, state)));
    this.c.lua_pushcclosure(this.state, pointer, 0);
  }

  pushArray<T>(elements: readonly T[], pushElement: (element: T) => void): void {
    this.reserve();
    this.c.lua_createtable(this.state, elements.length, 0);
    elements.forEach((element, index) => {
      pushElement(element);
      this.c.lua_rawseti(this.state, -2, index + 1);
    });
  }

  /** Pushes a table with the given fields. */
  pushRecord<T>(fields: Readonly<Record<string, T>>, pushValue: (value: T) => void): void {
    this.c.lua_createtable(this.state, 0, 1);
    for (const [name, value] of Object.entries(fields)) {
      this.pushString(name);
      pushValue(value);
      this.c.lua_rawset(this.state, -3);
    }
  }

  /** Pushes a field of the table on top, without its metamethods, and returns the field's type. */
  pushField(name: string): TypeName {
    this.pushString(name);
    this.c.lua_rawget(this.state, -2);
    return this.type(-1);
  }

  /** Compiles the source and pushes it as a function. If that fails, it pushes the message and returns `false`. */
  load(source: Uint8Array, name: string): boolean {
    // Lua takes a source that begins with ESC for bytecode, which it does not verify. After a space, ESC is a syntax error.
    if (source[0] === 0x1b) return this.load(Buffer.from(' \x1b'), name);
    const pointer = this.copyIn(source);
    const namePointer = this.copyIn(`${name}\0`);
    const status = this.c.luaL_loadbuffer(this.state, pointer, source.length, namePointer);
    this.machine.c.free(namePointer);
    this.machine.c.free(pointer);
    return status === 0;
  }

  /** Raises a Lua error that begins with the caller's line. */
  raise(message: string): never {
    this.c.luaL_where(this.state, 1);
    this.pushString(message);
    this.c.lua_concat(this.state, 2);
    return this.c.lua_error(this.state);
  }

  raiseBadArgument(argument: number, message: string): never {
    return this.c.luaL_argerror(this.state, argument, this.copyIn(`${message}\0`));
  }

  private copyIn(bytes: Bytes): number {
    const pointer = this.machine.c.malloc(bytes.length + 1);
    if (pointer === 0) throw outOfMemory();
    if (typeof bytes === 'string') this.machine.memory.write(bytes, pointer, bytes.length, 'latin1');
    else this.machine.memory.set(bytes, pointer);
    return pointer;
  }
}
