/**
 * Races of an atomic read that takes a single round (rule *Single round*). In each, a put of the second key lies on one owner for a few
 * milliseconds, and other operations order themselves before it. A race goes wrong without its clause only if each coordinator asks the
 * right other owner. So every race is run many times, and the coordinators' choices are shuffled in between.
 */
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { catchUp, lastPut, type Race, racing } from './commit-races.js';
import type { Stage } from './stage.js';

const repeats = 16;

/** A coordinator asks a further owner after 10 ms, so the first delay goes unnoticed, and the second does not. */
const briefMs = 7;
const lateMs = 14;

/** A request reaches its coordinator within this time. It also parts two operations, which the checker would else take for concurrent. */
const arrivalMs = 0.5;

/** A put has its timestamp, which may need a sync, within this time. */
const stampMs = 1.5;

/** After a read of this many keys, a coordinator asks its other peer first. */
const turnKeys = 128;

export function raceAtomicReads(stage: Stage): Promise<Undo | undefined> {
  return racing(stage, async (run) => {
    for (let count = 0; count < repeats; count += 1) {
      for (const play of [changeOwnCopy, promiseOwnCopy, changeOtherCopy, differ]) {
        await run(async (race) => {
          await shuffle(race);
          await play(race);
          await stage.end();
        });
      }
    }
  });
}

/** Lets each coordinator forget which peer was late, and choose the next at random. No clock lies behind the keys' versions then. */
async function shuffle(race: Race): Promise<void> {
  const { stage, clients, via } = race;
  for (const owner of clients.keys()) {
    await via(owner, { kind: 'get', level: 'all' });
    if (stage.chance(0.5)) await changePeer(race, owner);
    await catchUp(stage, owner);
  }
}

/** The first key changes at the reader, after it has looked. The second key is then read without the put that both owners will show. */
async function changeOwnCopy(race: Race): Promise<void> {
  const { stage, home, rival: reader, third: other, keys, via } = race;
  stage.slow(reader, other, briefMs);
  stage.slow(home, other, briefMs);
  const put = via(reader, { kind: 'put', key: keys[1] });
  await stage.sleep(stampMs);
  const read = readBoth(race);
  await stage.sleep(arrivalMs);
  await via(home, { kind: 'put' });
  await stage.sleep(arrivalMs);
  await Promise.all([via(other, { kind: 'get', key: keys[1] }), put, read]);
}

/** A commit of the first key has only its promise at the reader. Its check of the second key misses the put that both owners will show. */
async function promiseOwnCopy(race: Race): Promise<void> {
  const { stage, home, rival: reader, third: other, keys, via } = race;
  stage.slow(home, reader, lateMs);
  const commit = via(home, {
    kind: 'commit',
    commit: { checks: [lastPut(stage, keys[1])], written: [keys[0]] },
  });
  await stage.sleep(lateMs - 2);
  stage.slow(reader, other, briefMs);
  const put = via(reader, { kind: 'put', key: keys[1] });
  await stage.sleep(stampMs);
  await Promise.all([readBoth(race), put, commit]);
}

/** This mirrors `changeOwnCopy`: the first key changes at the other owner, after that has looked. */
async function changeOtherCopy(race: Race): Promise<void> {
  const { stage, home, rival: reader, third: other, keys, via } = race;
  stage.slow(other, reader, briefMs);
  // The reader's deferred copy of the first key must come late too.
  stage.slow(home, reader, briefMs);
  const put = via(other, { kind: 'put', key: keys[1] });
  await stage.sleep(stampMs);
  const read = readBoth(race, turnKeys);
  await stage.sleep(arrivalMs);
  await via(home, { kind: 'put' });
  await stage.sleep(arrivalMs);
  await Promise.all([via(reader, { kind: 'get', key: keys[1] }), put, read]);
}

/** Only the reader has the put. A get that follows the atomic read asks the two other owners. */
async function differ(race: Race): Promise<void> {
  const { stage, home, rival: reader, third: other, keys, via } = race;
  stage.slow(reader, home, briefMs);
  const put = via(reader, { kind: 'put', key: keys[1] });
  await stage.sleep(stampMs);
  const change = changePeer(race, reader);
  await stage.sleep(arrivalMs);
  await readBoth(race);
  await stage.sleep(arrivalMs);
  await Promise.all([via(other, { kind: 'get', key: keys[1] }), put, change]);
}

function readBoth({ rival, keys, via }: Race, padding = 0): Promise<unknown> {
  return via(rival, { kind: 'atomic-read', readKeys: keys, padding });
}

function changePeer({ via }: Race, owner: Machine): Promise<unknown> {
  return via(owner, { kind: 'atomic-read', readKeys: [], padding: turnKeys });
}
