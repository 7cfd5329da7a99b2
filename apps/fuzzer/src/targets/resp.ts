import { deepEqual } from 'node:assert/strict';

import { Parser, ProtocolError, Writer } from '../internals.js';
import { cut, mutate, some } from '../mutate.js';
import type { Target } from '../target.js';

const commands = [
  '*1\r\n$4\r\nPING\r\n',
  '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$12\r\n*1\r\n$2\r\n\0\xff\r\n\r\n',
  '*2\r\n$4\r\nECHO\r\n$0\r\n\r\n',
  '*0\r\n',
  '\r\n',
  'GET k\n',
  "SET \"a\\x41\\n b\" 'it\\'s'\r\n",
];
const words = [
  '*',
  '$',
  '\r\n',
  '\n',
  '-1',
  '"',
  "'",
  '\\',
  '99999999999999999999',
  '*16385\r\n',
  '$16777217\r\n',
];

/** The same commands come out wherever the input is cut, and a command that is written again is read as the same one. */
export const resp: Target = {
  cases: 40_000,
  run(random) {
    const bytes = mutate(
      Buffer.from(some(random, () => random.pick(commands)).join(''), 'latin1'),
      random,
      words,
    );
    const whole = parse([bytes]);
    deepEqual(parse(cut(bytes, random)), whole);
    const writer = new Writer();
    for (const command of whole.commands) writer.write(command, 2);
    deepEqual(parse(writer.take().map((chunk) => Buffer.from(chunk))), { commands: whole.commands });
    return whole.problem === undefined;
  },
};

function parse(chunks: readonly Buffer[]): { commands: Buffer[][]; problem?: string } {
  const parser = new Parser();
  const parsed: Buffer[][] = [];
  try {
    for (const chunk of chunks) {
      parser.push(chunk);
      for (let next = parser.next(); next !== undefined; next = parser.next()) parsed.push(next);
    }
    return { commands: parsed };
  } catch (error) {
    if (error instanceof ProtocolError) return { commands: parsed, problem: error.message };
    throw error;
  }
}
