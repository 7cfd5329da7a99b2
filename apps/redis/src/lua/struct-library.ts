import { OutputBudget } from './output-budget.js';
import type { HostFunction, Stack } from './stack.js';

/** The table `struct` (https://www.inf.puc-rio.br/~roberto/struct/), with the sizes and the byte order of Redis on x86-64. */
export const structLibrary: Record<string, HostFunction> = {
  pack(stack) {
    const budget = new OutputBudget('a packed string');
    let packed = '';
    let argument = 2;
    for (const field of fields(stack)) {
      const bytes = field.letter === 'x' ? '\0' : packField(stack, field, argument++);
      budget.spendElement();
      budget.spend(bytes.length);
      packed += '\0'.repeat(padding(field, packed.length)) + bytes;
    }
    stack.pushString(packed);
    return 1;
  },
  unpack(stack) {
    const format = fields(stack);
    stack.c.luaL_checklstring(stack.state, 2, 0);
    let offset = (stack.type(3) === 'nil' ? 1 : Math.trunc(stack.c.luaL_checknumber(stack.state, 3))) - 1;
    if (!(offset >= 0)) stack.raiseBadArgument(3, 'offset must be 1 or greater');
    stack.c.lua_settop(stack.state, 2);
    for (const field of format) offset = unpackField(stack, field, offset + padding(field, offset));
    stack.pushNumber(offset + 1);
    return stack.top - 2;
  },
  size(stack) {
    let total = 0;
    for (const field of fields(stack)) {
      if (field.letter === 's') stack.raiseBadArgument(1, "option 's' has no fixed size");
      if (field.letter === 'c' && field.size === 0)
        stack.raiseBadArgument(1, "option 'c0' has no fixed size");
      total += padding(field, total) + field.size;
    }
    stack.pushNumber(total);
    return 1;
  },
};

interface Field {
  readonly letter: string;
  readonly size: number;
  readonly alignment: number;
  readonly isBigEndian: boolean;
}

const sizes: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  i: 4,
  I: 4,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  x: 1,
  c: 1,
  s: 0,
};
const integerBytesMax = 32;

function fields(stack: Stack): Iterable<Field> {
  stack.c.luaL_checklstring(stack.state, 1, 0);
  return parse(stack, stack.text(1).split('\0', 1)[0]!);
}

function* parse(stack: Stack, format: string): Iterable<Field> {
  let isBigEndian = false;
  let alignment = 1;
  for (const [option, digits] of format.matchAll(/[ciI!](\d+)|./gs)) {
    stack.checkTime();
    const letter = option[0]!;
    const size = digits ? Number(digits) : sizes[letter];
    if (size !== undefined && size >= 2 ** 31) stack.raise('integral size overflow');
    if (letter === '<' || letter === '>') isBigEndian = letter === '>';
    else if (letter === '!') {
      alignment = size ?? 8;
      if (alignment === 0 || (alignment & (alignment - 1)) !== 0)
        stack.raise(`alignment ${alignment} is not a power of 2`);
    } else if (size !== undefined) {
      if (letter !== 'c' && size > integerBytesMax)
        stack.raise(`integral size ${size} is larger than limit of ${integerBytesMax}`);
      yield { letter, size, alignment, isBigEndian };
    } else if (letter !== ' ') stack.raiseBadArgument(1, `invalid format option '${letter}'`);
  }
}

function padding({ letter, size, alignment }: Field, offset: number): number {
  const unit = Math.min(size, alignment);
  // Like Redis, this treats a unit of 3 as if it were a power of 2.
  return size === 0 || letter === 'c' ? 0 : (unit - (offset & (unit - 1))) & (unit - 1);
}

function packField(stack: Stack, { letter, size, isBigEndian }: Field, argument: number): string {
  if (letter === 'c' || letter === 's') {
    stack.c.luaL_checklstring(stack.state, argument, 0);
    const bytes = stack.view(argument);
    // Redis names the next argument in this error.
    if (bytes.length < size) stack.raiseBadArgument(argument + 1, 'string too short');
    return bytes.toString('latin1', 0, size || bytes.length) + (letter === 's' ? '\0' : '');
  }
  const value = stack.c.luaL_checknumber(stack.state, argument);
  const word = Buffer.alloc(integerBytesMax);
  if (letter === 'f') word.writeFloatLE(value);
  else if (letter === 'd') word.writeDoubleLE(value);
  else word.writeBigUInt64LE(Math.abs(value) < 2 ** 64 ? BigInt.asUintN(64, BigInt(Math.trunc(value))) : 0n);
  const bytes = word.subarray(0, size);
  return (isBigEndian ? bytes.reverse() : bytes).toString('latin1');
}

/** Pushes the field's value, and returns the offset after it. */
function unpackField(stack: Stack, field: Field, offset: number): number {
  const { letter } = field;
  const size = letter === 'c' && field.size === 0 ? popSize(stack) : field.size;
  stack.reserve();
  const data = stack.view(2);
  if (!(size >= 0 && offset + size <= data.length)) stack.raiseBadArgument(2, 'data string too short');
  const end = letter === 's' ? data.indexOf(0, offset) : offset + size;
  if (end < 0) stack.raise('unfinished string in data');
  const bytes = Buffer.from(data.subarray(offset, end));
  if (letter === 'c' || letter === 's') stack.pushString(bytes);
  else if (letter !== 'x') stack.pushNumber(toNumber(letter, field.isBigEndian ? bytes.reverse() : bytes));
  return letter === 's' ? end + 1 : end;
}

function popSize(stack: Stack): number {
  if (stack.top === 2 || stack.c.lua_isnumber(stack.state, -1) === 0)
    stack.raise("format 'c0' needs a previous size");
  const size = Math.trunc(stack.number(-1));
  stack.pop();
  return size;
}

function toNumber(letter: string, littleEndian: Buffer): number {
  if (letter === 'f') return littleEndian.readFloatLE();
  if (letter === 'd') return littleEndian.readDoubleLE();
  const integer = Buffer.concat([littleEndian], 8).readBigUInt64LE();
  const isSigned = letter === letter.toLowerCase();
  return Number(isSigned ? BigInt.asIntN(Math.min(64, littleEndian.length * 8), integer) : integer);
}
