import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { FairTurns } from './fair-turns.js';

function setUp() {
  const timers = createManualTimers(createManualClock());
  const turns = new FairTurns({ costMax: 3 }, { timers });
  let done = '';
  /** One piece of work for each letter. */
  const send = (connection: object, pieces: string): void => {
    let at = 0;
    turns.run(connection, () => {
      if (at === pieces.length) return undefined;
      done += pieces.charAt(at);
      at += 1;
      return 1;
    });
  };
  const finish = (): string => {
    do done += '|';
    while (timers.runTurn() > 0);
    return done;
  };
  return { send, finish };
}

it('does what fits into the budget at once', () => {
  const { send, finish } = setUp();
  send({}, 'aa');
  expect(finish()).toBe('aa|');
});

it('serves a connection that comes later before the rest of a large request', () => {
  const { send, finish } = setUp();
  send({}, 'aaaaaaaa');
  send({}, 'b');
  expect(finish()).toBe('aaa|aba|aaa||');
});

it('gives a connection no more turns for opening more calls', () => {
  const { send, finish } = setUp();
  const greedy = {};
  for (const pieces of ['aaaa', 'b', 'c', 'd']) send(greedy, pieces);
  send({}, 'XX');
  expect(finish()).toMatch(/^aaa\|aXb\|Xcd/);
});
