/** Converts between replies and Lua values by the rules of Redis 7.0 for RESP2, which is what its scripts see by default. */
import { inResp2, type Reply } from '../resp/reply.js';
import { registryIndex, type TypeName } from './c-api.js';
import { scriptLineBytesMax, scriptReplyDepthMax } from './limits.js';
import { OutputBudget } from './output-budget.js';
import type { Stack } from './stack.js';

export function pushReply(stack: Stack, reply: Reply): void {
  const pushText = (text: string): void => stack.pushString(text);
  const pushElement = (element: Reply): void => pushReply(stack, element);
  if (reply === null) stack.pushBoolean(false);
  else if (typeof reply === 'string' || ArrayBuffer.isView(reply)) stack.pushString(reply);
  else if (typeof reply !== 'object') stack.pushNumber(Number(reply));
  else if ('length' in reply) stack.pushArray(reply, pushElement);
  else if ('status' in reply) stack.pushRecord({ ok: reply.status }, pushText);
  else if ('error' in reply) stack.pushRecord({ err: reply.error }, pushText);
  else if ('nullArray' in reply) stack.pushBoolean(false);
  else pushReply(stack, inResp2(reply));
}

/** Takes the value on top of the stack. No code of the script runs for it, since metamethods are ignored. */
export function popReply(stack: Stack): Reply {
  return new ReplyReader(stack).pop(0);
}

/** The registry holds `string.format` under this key, because a script may replace the one in `string`. */
export const formatKey = 1;

/** Writes the number at a positive index as C's `%.17g` does. Lua's own 14 digits would round a timestamp in microseconds. */
export function exactNumber(stack: Stack, index: number): string {
  const value = stack.number(index);
  if (Number.isSafeInteger(value) && !Object.is(value, -0)) return String(value);
  stack.c.lua_rawgeti(stack.state, registryIndex, formatKey);
  stack.pushString('%.17g');
  stack.pushNumber(value);
  stack.c.lua_call(stack.state, 2, 1);
  const text = stack.text(-1);
  stack.pop();
  return text;
}

/** A line break would end a status or an error early, and the rest would pass for the next reply. A NUL ends the text, as in Redis. */
export function oneLine(text: string): string {
  return text
    .slice(0, scriptLineBytesMax)
    .split('\0', 1)[0]!
    .replace(/[\r\n]/g, ' ');
}

export function withoutFinalBreaks(text: string): string {
  let end = text.length;
  while (text[end - 1] === '\r' || text[end - 1] === '\n') end--;
  return text.slice(0, end);
}

class ReplyReader {
  private readonly budget = new OutputBudget('its reply');

  constructor(private readonly stack: Stack) {}

  pop(depth: number): Reply {
    this.budget.spendElement();
    const reply = this.read(depth);
    this.stack.pop();
    return reply;
  }

  private read(depth: number): Reply {
    const { stack } = this;
    switch (stack.type(-1)) {
      case 'string':
        return this.budget.copy(stack.view(-1));
      case 'number':
        return truncated(stack.number(-1));
      case 'boolean':
        return stack.boolean(-1) ? 1 : null;
      case 'table':
        if (depth >= scriptReplyDepthMax) return { error: 'ERR reached lua stack limit' };
        stack.reserve();
        return this.tagged(depth + 1) ?? this.array(depth + 1);
      default:
        return null;
    }
  }

  /** Reads a table such as `{ok='OK'}`, whose field names the type of the reply. */
  private tagged(depth: number): Reply | undefined {
    const { stack } = this;
    return (
      this.field('err', 'string', () => ({ error: oneLine(withoutFinalBreaks(this.text())) })) ??
      this.field('ok', 'string', () => ({ status: oneLine(this.text()) })) ??
      this.field('double', 'number', () => Buffer.from(exactNumber(stack, stack.top))) ??
      this.field('map', 'table', () => ({ map: this.pairs(depth) })) ??
      this.field('set', 'table', () => this.pairs(depth).map(([member]) => member)) ??
      this.field('big_number', 'string', () => this.read(depth))
    );
  }

  private field(name: string, type: TypeName, read: () => Reply): Reply | undefined {
    const reply = this.stack.pushField(name) === type ? read() : undefined;
    this.stack.pop();
    return reply;
  }

  private text(): string {
    const text = this.stack.text(-1);
    this.budget.spend(text.length);
    return text;
  }

  private pairs(depth: number): [Reply, Reply][] {
    const { c, state } = this.stack;
    const pairs: [Reply, Reply][] = [];
    c.lua_pushnil(state);
    while (c.lua_next(state, -2) !== 0) {
      const value = this.pop(depth);
      c.lua_pushvalue(state, -1);
      pairs.push([this.pop(depth), value]);
    }
    return pairs;
  }

  private array(depth: number): Reply[] {
    const { stack } = this;
    const elements: Reply[] = [];
    while (true) {
      stack.c.lua_rawgeti(stack.state, -1, elements.length + 1);
      if (stack.type(-1) === 'nil') break;
      elements.push(this.pop(depth));
    }
    stack.pop();
    return elements;
  }
}

/** Casts to 64 bits as Redis does on x86, where NaN and everything out of range become the smallest integer. */
function truncated(value: number): number | bigint {
  // Adding zero turns -0 into 0.
  const integer = Math.trunc(value) + 0;
  if (Number.isSafeInteger(integer)) return integer;
  return Math.abs(integer) < 2 ** 63 ? BigInt(integer) : -(2n ** 63n);
}
