import { expect, test } from '@jest/globals';

import { compileBinaries } from './binaries.js';
import { Machine } from './machine.js';
import { Stack } from './stack.js';

const binaries = await compileBinaries();

/** With all of Lua's libraries, as a script would have them if it got past the list of globals. */
function unrestricted(): { machine: Machine; run: (source: string) => void } {
  const machine = new Machine(binaries, () => undefined);
  const stack = new Stack(machine, machine.c.luaL_newstate());
  stack.c.luaL_openlibs(stack.state);
  const run = (source: string): void => {
    expect(stack.load(Buffer.from(source), 'test')).toBe(true);
    expect(stack.c.lua_pcall(stack.state, 0, 0, 0)).toBe(0);
  };
  return { machine, run };
}

test("no byte of a script's values stays in the memory", () => {
  const { machine, run } = unrestricted();
  const restore = machine.saveMemory();
  // `rep` builds its result on the C stack, and the result makes the heap grow.
  run("kept = ('a secret'):rep(1e5)");
  expect(machine.memory.includes('a secret')).toBe(true);
  restore();
  expect(machine.memory.includes('a secret')).toBe(false);
});

test.each(["print('x')", "io.open('missing')", 'os.time()'])('the library has no way out: %s', (source) => {
  expect(() => unrestricted().run(source)).toThrow('the interpreter failed (it called');
});
