import type { HostFunction, Stack } from './stack.js';

/** The table `bit` (https://bitop.luajit.org/api.html). Its numbers are signed 32-bit integers, as those of JavaScript's operators are. */
export const bitLibrary: Record<string, HostFunction> = {
  tobit: unary((x) => x),
  bnot: unary((x) => ~x),
  bswap: unary((x) => (x << 24) | ((x & 0xff00) << 8) | ((x >>> 8) & 0xff00) | (x >>> 24)),
  band: folding((x, y) => x & y),
  bor: folding((x, y) => x | y),
  bxor: folding((x, y) => x ^ y),
  lshift: binary((x, n) => x << n),
  rshift: binary((x, n) => x >>> n),
  arshift: binary((x, n) => x >> n),
  rol: binary((x, n) => (x << n) | (x >>> -n)),
  ror: binary((x, n) => (x >>> n) | (x << -n)),
  tohex(stack) {
    const digits = (argument(stack, 1) >>> 0).toString(16).padStart(8, '0');
    const width = stack.top < 2 ? 8 : argument(stack, 2);
    const hex = digits.slice(Math.max(0, 8 - Math.abs(width)));
    stack.pushString(width < 0 ? hex.toUpperCase() : hex);
    return 1;
  },
};

function unary(operate: (x: number) => number): HostFunction {
  return (stack) => result(stack, operate(argument(stack, 1)));
}

function binary(operate: (x: number, n: number) => number): HostFunction {
  return (stack) => result(stack, operate(argument(stack, 1), argument(stack, 2)));
}

function folding(operate: (x: number, y: number) => number): HostFunction {
  return (stack) => {
    let value = argument(stack, 1);
    for (let index = stack.top; index > 1; index--) value = operate(value, argument(stack, index));
    return result(stack, value);
  };
}

/** A double of this size has no fraction, so adding it rounds to the nearest integer, with ties to even, as the original library does. */
const rounder = 2 ** 52 + 2 ** 51;

function argument(stack: Stack, index: number): number {
  return (stack.c.luaL_checknumber(stack.state, index) + rounder) | 0;
}

function result(stack: Stack, value: number): number {
  stack.pushNumber(value | 0);
  return 1;
}
