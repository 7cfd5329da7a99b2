import { OutputBudget } from './output-budget.js';
import type { Stack } from './stack.js';

/** As in Redis, a table that is nested deeper is packed as nil. */
const depthMax = 16;

/** Implements `cmsgpack.pack`. */
export function encodeMsgpack(stack: Stack): number {
  const count = stack.top;
  if (count === 0) stack.raiseBadArgument(0, 'MessagePack pack needs input.');
  const budget = new OutputBudget('a packed string');
  let packed = '';
  for (let index = 1; index <= count; index++) {
    stack.c.lua_pushvalue(stack.state, index);
    packed += pop(stack, budget, 0);
  }
  stack.pushString(packed);
  return 1;
}

function pop(stack: Stack, budget: OutputBudget, depth: number): string {
  budget.spendElement();
  const type = stack.type(-1);
  let packed = '\xc0';
  if (type === 'boolean') packed = stack.boolean(-1) ? '\xc3' : '\xc2';
  else if (type === 'number') packed = packNumber(stack.number(-1));
  else if (type === 'table' && depth < depthMax)
    packed = packTable(stack, () => pop(stack, budget, depth + 1));
  else if (type === 'string') {
    const text = stack.text(-1);
    budget.spend(text.length);
    packed =
      (text.length < 32 ? String.fromCharCode(0xa0 + text.length) : tagged(0xd9, [1, 2, 4], text.length)) +
      text;
  }
  stack.pop();
  return packed;
}

function packTable(stack: Stack, popElement: () => string): string {
  const { c, state } = stack;
  stack.reserve();
  let count = 0;
  let keyMax = 0;
  c.lua_pushnil(state);
  for (; c.lua_next(state, -2) !== 0; count++) {
    stack.pop();
    const key = stack.type(-1) === 'number' ? stack.number(-1) : 0;
    keyMax = Math.max(keyMax, Number.isInteger(key) && key > 0 ? key : Infinity);
  }
  const isArray = keyMax === count;
  let packed =
    count < 16
      ? String.fromCharCode((isArray ? 0x90 : 0x80) + count)
      : tagged(isArray ? 0xdc : 0xde, [2, 4], count);
  if (isArray) {
    for (let key = 1; key <= count; key++) {
      c.lua_rawgeti(state, -1, key);
      packed += popElement();
    }
  } else {
    c.lua_pushnil(state);
    while (c.lua_next(state, -2) !== 0) {
      c.lua_pushvalue(state, -2);
      packed += popElement() + popElement();
    }
  }
  return packed;
}

function packNumber(value: number): string {
  if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63)
    return value >= -32 && value < 128
      ? String.fromCharCode(value & 0xff)
      : tagged(value < 0 ? 0xd0 : 0xcc, [1, 2, 4, 8], value);
  const isFloat = Math.fround(value) === value;
  const bytes = Buffer.alloc(9, isFloat ? 0xca : 0xcb);
  return bytes.toString('latin1', 0, isFloat ? bytes.writeFloatBE(value, 1) : bytes.writeDoubleBE(value, 1));
}

/** Writes an integer in the first of the widths that holds it. The tags of these widths count up from `firstTag`. */
function tagged(firstTag: number, widths: readonly number[], value: number): string {
  const index = widths.findIndex((width) => value < 256 ** width && value >= -(256 ** width) / 2);
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return String.fromCharCode(firstTag + index) + bytes.toString('latin1', 8 - widths[index]!);
}
