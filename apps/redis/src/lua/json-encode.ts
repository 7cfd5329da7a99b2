import { scriptJsonDepthMax } from './limits.js';
import { OutputBudget } from './output-budget.js';
import type { Stack } from './stack.js';

/** Implements `cjson.encode` with the default settings of Redis. */
export function encodeJson(stack: Stack): number {
  if (stack.top !== 1) stack.raiseBadArgument(1, 'expected 1 argument');
  stack.pushString(new Encoder(stack).pop(1));
  return 1;
}

/** Matches every byte that must be escaped in a JSON string. */
const escaped = /[^ !#-.0-[\]-~\x80-\xff]/g;

const escapes = Array.from({ length: 0x80 }, (_, code) =>
  JSON.stringify(String.fromCharCode(code)).slice(1, -1),
);
escapes[0x2f] = '\\/';
escapes[0x7f] = '\\u007f';

const pieceBytes = 65_536;

class Encoder {
  private readonly budget = new OutputBudget('a JSON text');

  constructor(private readonly stack: Stack) {}

  pop(depth: number): string {
    this.budget.spendElement();
    const json = this.read(depth);
    this.stack.pop();
    return json;
  }

  private read(depth: number): string {
    const { stack } = this;
    const type = stack.type(-1);
    switch (type) {
      case 'nil':
      case 'lightuserdata':
        return 'null';
      case 'boolean':
        return String(stack.boolean(-1));
      case 'number':
        if (!Number.isFinite(stack.number(-1)))
          stack.raise('Cannot serialise number: must not be NaN or Inf');
        return stack.text(-1);
      case 'string':
        return this.quoted(stack.view(-1));
      case 'table': {
        if (depth > scriptJsonDepthMax) stack.raise(`Cannot serialise, excessive nesting (${depth})`);
        stack.reserve();
        const length = this.arrayLength();
        return length > 0 ? this.array(length, depth + 1) : this.object(depth + 1);
      }
      default:
        return stack.raise(`Cannot serialise ${type}: type not supported`);
    }
  }

  /** Works in pieces, because one replacement over many megabytes could not be stopped by a limit. */
  private quoted(bytes: Buffer): string {
    let json = '"';
    for (let start = 0; start < bytes.length; start += pieceBytes) {
      this.stack.checkTime();
      const piece = bytes
        .toString('latin1', start, start + pieceBytes)
        .replace(escaped, (character) => escapes[character.charCodeAt(0)]!);
      this.budget.spend(piece.length);
      json += piece;
    }
    return `${json}"`;
  }

  /** Returns the largest key if all keys are positive integers, else 0. */
  private arrayLength(): number {
    const { stack } = this;
    let length = 0;
    let count = 0;
    stack.c.lua_pushnil(stack.state);
    for (; stack.c.lua_next(stack.state, -2) !== 0; count++) {
      stack.pop();
      const key = stack.type(-1) === 'number' ? stack.number(-1) : 0;
      if (!Number.isInteger(key) || key < 1) {
        stack.pop();
        return 0;
      }
      length = Math.max(length, key);
    }
    if (length > 10 && length > 2 * count) stack.raise('Cannot serialise table: excessively sparse array');
    return length;
  }

  private array(length: number, depth: number): string {
    let json = '';
    for (let key = 1; key <= length; key++) {
      this.stack.c.lua_rawgeti(this.stack.state, -1, key);
      json += (key > 1 ? ',' : '') + this.pop(depth);
    }
    return `[${json}]`;
  }

  private object(depth: number): string {
    const { stack } = this;
    let json = '';
    stack.c.lua_pushnil(stack.state);
    while (stack.c.lua_next(stack.state, -2) !== 0) {
      const type = stack.type(-2);
      if (type !== 'string' && type !== 'number')
        stack.raise(`Cannot serialise ${type}: table key must be a number or string`);
      // The key is read from a copy, because `lua_next` must find a number still a number.
      stack.c.lua_pushvalue(stack.state, -2);
      const name = this.quoted(stack.view(-1));
      stack.pop();
      json += `${json === '' ? '' : ','}${name}:${this.pop(depth)}`;
    }
    return `{${json}}`;
  }
}
