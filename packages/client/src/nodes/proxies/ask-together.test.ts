import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import type { CallOptions, ClientConnection } from '../../transport/transport.js';
import { askTogether } from './ask-together.js';

function setUp() {
  const timers = createManualTimers(createManualClock());
  const connection = { receivedBytes: 0 };
  const controller = new AbortController();
  const calls: { name: string; signal: AbortSignal; answer(value: string): void }[] = [];
  const call =
    (name: string) =>
    ({ signal }: CallOptions) =>
      new Promise<string>((answer) => calls.push({ name, signal, answer }));
  const ports = { connection: connection as ClientConnection, timers };
  const answers = askTogether([call('a'), call('b')], controller, ports);
  const namesAfter = async (ms: number): Promise<string> => {
    await new Promise(setImmediate);
    timers.advance(ms);
    return calls.map(({ name }) => name).join('');
  };
  return { connection, controller, calls, answers, namesAfter };
}

it('repeats a call once the other is answered, and aborts the unanswered copies at the end', async () => {
  const { calls, answers, namesAfter } = setUp();
  calls[1]!.answer('B');
  expect(await namesAfter(400)).toBe('abaa');
  calls[3]!.answer('A');
  expect(await answers).toEqual(['A', 'B']);
  expect(calls[0]!.signal.aborted).toBe(true);
  expect(await namesAfter(1_000)).toBe('abaa');
});

it('repeats nothing while both calls wait', async () => {
  expect(await setUp().namesAfter(1_000)).toBe('ab');
});

it('repeats nothing while a large answer arrives', async () => {
  const { connection, calls, namesAfter } = setUp();
  calls[0]!.answer('A');
  await namesAfter(0);
  connection.receivedBytes += 10_000;
  expect(await namesAfter(200)).toBe('ab');
});

it('repeats nothing after the caller has given up', async () => {
  const { controller, calls, namesAfter } = setUp();
  controller.abort();
  calls[0]!.answer('A');
  expect(await namesAfter(1_000)).toBe('ab');
  expect(calls[1]!.signal.aborted).toBe(true);
});
