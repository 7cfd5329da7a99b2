import { scriptJsonDepthMax } from './limits.js';
import { encodeMsgpack } from './msgpack-encode.js';
import type { HostFunction, Stack } from './stack.js';

/** The table `cmsgpack`. As in Redis, it does not know the binary and extension types of MessagePack. */
export const msgpackLibrary: Record<string, HostFunction> = {
  pack: encodeMsgpack,
  unpack: (stack) => unpack(stack, 0, 0),
  unpack_one: (stack) => unpack(stack, 1, stack.c.luaL_optinteger(stack.state, 2, 0)),
  unpack_limit: (stack) =>
    unpack(stack, stack.c.luaL_checkinteger(stack.state, 2), stack.c.luaL_optinteger(stack.state, 3, 0)),
};

/** Without a limit and an offset it returns all values. Otherwise the next offset comes first, which is -1 at the end. */
function unpack(stack: Stack, limit: number, offset: number): number {
  stack.c.luaL_checklstring(stack.state, 1, 0);
  const { length } = stack.view(1);
  // Redis prints the length as the limit.
  if (offset < 0 || limit < 0)
    stack.raise(`Invalid request to unpack with offset of ${offset} and limit of ${length}.`);
  if (offset > length) stack.raise(`Start offset ${offset} greater than input length ${length}.`);
  stack.c.lua_settop(stack.state, 2);
  const isWhole = limit === 0 && offset === 0;
  const decoder = new Decoder(stack, offset);
  let count = 0;
  for (; decoder.offset < length && (isWhole || count < limit); count++) decoder.pushValue(1);
  if (isWhole) return count;
  stack.pushNumber(decoder.offset === length ? -1 : decoder.offset);
  stack.c.lua_replace(stack.state, 2);
  return count + 1;
}

class Decoder {
  constructor(
    private readonly stack: Stack,
    public offset: number,
  ) {}

  pushValue(depth: number): void {
    const { stack } = this;
    stack.reserve();
    const tag = this.take(1)[0]!;
    if (tag < 0x80 || tag >= 0xe0) stack.pushNumber(tag < 0x80 ? tag : tag - 256);
    else if (tag < 0xa0) this.pushTable(tag >= 0x90, tag & 0xf, depth);
    else if (tag < 0xc0) this.pushString(tag & 0x1f);
    else if (tag === 0xc0) stack.c.lua_pushnil(stack.state);
    else if (tag === 0xc2 || tag === 0xc3) stack.pushBoolean(tag === 0xc3);
    else if (tag === 0xca) stack.pushNumber(this.take(4).readFloatBE());
    else if (tag === 0xcb) stack.pushNumber(this.take(8).readDoubleBE());
    // Redis reads an unsigned integer of 64 bits as a signed one.
    else if (tag === 0xcf || tag === 0xd3) stack.pushNumber(Number(this.take(8).readBigInt64BE()));
    else if (tag >= 0xcc && tag <= 0xce) stack.pushNumber(this.unsigned(1 << (tag - 0xcc)));
    else if (tag >= 0xd0 && tag <= 0xd2)
      stack.pushNumber(this.take(1 << (tag - 0xd0)).readIntBE(0, 1 << (tag - 0xd0)));
    else if (tag >= 0xd9 && tag <= 0xdb) this.pushString(this.unsigned(1 << (tag - 0xd9)));
    else if (tag >= 0xdc) this.pushTable(tag < 0xde, this.unsigned(2 << (tag & 1)), depth);
    else stack.raise('Bad data format in input.');
  }

  /** The table grows as its elements are read, so a false count allocates nothing. */
  private pushTable(isArray: boolean, count: number, depth: number): void {
    const { stack } = this;
    if (depth > scriptJsonDepthMax) stack.raise(`Found too many nested data structures (${depth})`);
    stack.c.lua_createtable(stack.state, 0, 0);
    for (let index = 1; index <= count; index++) {
      if (isArray) stack.pushNumber(index);
      else this.pushValue(depth + 1);
      this.pushValue(depth + 1);
      stack.c.lua_rawset(stack.state, -3);
    }
  }

  private pushString(length: number): void {
    this.stack.pushString(Buffer.from(this.take(length)));
  }

  private unsigned(width: number): number {
    return this.take(width).readUIntBE(0, width);
  }

  /** The bytes are valid until the next call into Lua. */
  private take(length: number): Buffer {
    const bytes = this.stack.view(1).subarray(this.offset, (this.offset += length));
    return bytes.length === length ? bytes : this.stack.raise('Missing bytes in input.');
  }
}
