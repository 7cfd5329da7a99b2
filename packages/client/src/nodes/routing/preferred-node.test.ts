import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { quietPreferredTurns } from '../../limits/routing.js';
import { PreferredNode, shareOf } from './preferred-node.js';

function favour(members: number) {
  const timers = createManualTimers(createManualClock());
  const loads = Array.from({ length: members }, () => 0);
  const options = { members, rank: 0, loadOf: (place: number) => loads[place]! };
  const preferred = new PreferredNode(options, timers);
  const everybody = [loads.map((_, place) => place)];
  /** Issues this many operations in one turn, spread evenly over the replica sets. None is answered. */
  const turn = (count: number, sets = everybody): number[] => {
    const places = Array.from({ length: count }, (_, index) => {
      const underWay = loads.filter(Number.isFinite).reduce((sum, load) => sum + load, 0);
      const place = preferred.next(sets[index % sets.length]!, underWay);
      loads[place]! += 1;
      return place;
    });
    timers.runTurn();
    return places;
  };
  const answer = (...places: number[]): void => {
    for (const place of places) loads[place] = 0;
  };
  return { loads, turn, answer };
}

const counts = (places: readonly number[], members: number): number[] =>
  Array.from({ length: members }, (_, member) => places.filter((place) => place === member).length);

describe('the choice of a coordinator', () => {
  it.each([1, 64])(
    'keeps one node for many turns while all %d operations in flight fit one batch',
    (operations) => {
      const { turn, answer } = favour(3);
      const asked: number[] = [];
      for (let count = 0; count < 3 * quietPreferredTurns; count += 1) {
        asked.push(...new Set(turn(operations)));
        answer(asked.at(-1)!);
      }
      expect(asked).toEqual([0, 1, 2].flatMap((place) => Array<number>(quietPreferredTurns).fill(place)));
    },
  );

  it('spreads a burst evenly within its turn', () => {
    for (const members of [3, 5]) {
      for (const count of counts(favour(members).turn(1_000), members)) {
        expect(Math.abs(count - 1_000 / members)).toBeLessThan(0.2 * (1_000 / members));
      }
    }
  });

  it('sends a whole turn to the node that has just answered its backlog', () => {
    const { turn, answer } = favour(3);
    turn(300);
    for (let round = 0; round < 9; round += 1) {
      const member = round % 3;
      answer(member);
      expect(counts(turn(100), 3)[member]).toBe(100);
    }
  });

  it('picks one owner per replica set and turn, and each owner equally often', () => {
    const groups = [0, 3, 6, 9].map((first) => [first, first + 1, first + 2]);
    const { turn, answer } = favour(12);
    const places: number[] = [];
    for (let round = 0; round < 3; round += 1) {
      const ofTurn = turn(2_000, groups);
      expect(new Set(ofTurn).size).toBe(groups.length);
      places.push(...ofTurn);
      answer(...ofTurn);
    }
    expect(counts(places, 12)).toEqual(Array<number>(12).fill(500));
  });

  it('spreads a turn over the owners if it exceeds one message', () => {
    const groups = [0, 3, 6, 9].map((first) => [first, first + 1, first + 2]);
    for (const count of counts(favour(12).turn(24_000, groups), 12)) {
      expect(Math.abs(count - 2_000)).toBeLessThan(100);
    }
  });

  it('skips nodes that do not answer, if another does', () => {
    const { loads, turn } = favour(3);
    loads[0] = Infinity;
    loads[1] = Infinity;
    expect(counts(turn(100), 3)).toEqual([0, 0, 100]);
  });

  it('shares the load between two nodes, or among more once each gets a full group', () => {
    expect([1, 64, 256, 383, 384, 640, 10_000].map((underWay) => underWay / shareOf(underWay, 5))).toEqual([
      2, 2, 2, 2, 3, 5, 5,
    ]);
    expect(shareOf(10, 1)).toBe(10);
  });
});
