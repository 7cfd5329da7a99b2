import { createHash } from 'node:crypto';

import { isError, type Reply } from '../resp/reply.js';
import { OutputBudget } from './output-budget.js';
import { exactNumber, pushReply, withoutFinalBreaks } from './replies.js';
import type { HostFunction, Stack } from './stack.js';

export type Call = (words: readonly Buffer[]) => Reply;

/** The functions of the table `redis`. Those that fail do so with a table `{err=…}`, as in Redis 7.0. */
export function redisLibrary(call: Call): Record<string, HostFunction> {
  return {
    call: (stack) => returnOrRaise(stack, runCommand(stack, call)),
    pcall: (stack) => returnReply(stack, runCommand(stack, call)),
    status_reply: (stack) =>
      returnReply(stack, hasOneString(stack) ? { status: stack.text(1) } : wrongArguments),
    error_reply: (stack) =>
      returnReply(stack, hasOneString(stack) ? { error: withCode(stack.text(1)) } : wrongArguments),
    sha1hex: (stack) => returnOrRaise(stack, sha1hex(stack)),
    setresp: (stack) =>
      stack.number(1) === 2
        ? 0
        : returnOrRaise(stack, { error: 'ERR scripts of this gateway support only redis.setresp(2)' }),
  };
}

const wrongArguments = { error: 'ERR wrong number or type of arguments' };

function returnReply(stack: Stack, reply: Reply): number {
  pushReply(stack, reply);
  return 1;
}

function returnOrRaise(stack: Stack, reply: Reply): number {
  pushReply(stack, reply);
  return isError(reply) ? stack.c.lua_error(stack.state) : 1;
}

function runCommand(stack: Stack, call: Call): Reply {
  const count = stack.top;
  if (count === 0) return { error: 'ERR Please specify at least one argument for this redis lib call' };
  const budget = new OutputBudget('a command');
  const words: Buffer[] = [];
  for (let index = 1; index <= count; index++) {
    budget.spendElement();
    const type = stack.type(index);
    if (type === 'string') words.push(budget.copy(stack.view(index)));
    else if (type === 'number') words.push(Buffer.from(exactNumber(stack, index)));
    else return { error: 'ERR Lua redis lib command arguments must be strings or integers' };
  }
  return call(words);
}

function hasOneString(stack: Stack): boolean {
  return stack.top === 1 && stack.type(1) === 'string';
}

/** The first word of a message is its code. A single word gets `ERR` before it. */
function withCode(text: string): string {
  const message = text.startsWith('-') ? text.slice(1) : text;
  return (message.includes(' ') ? '' : 'ERR ') + withoutFinalBreaks(message);
}

function sha1hex(stack: Stack): Reply {
  if (stack.top !== 1) return { error: 'ERR wrong number of arguments' };
  return Buffer.from(createHash('sha1').update(stack.view(1)).digest('hex'));
}
