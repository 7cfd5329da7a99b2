/** Races of an export's moment with commits, plain writes and purging (rules *Pause* and *Images*). */
import type { Machine } from '../../machines/machine.js';
import { exportsApartMs } from '../../plan/draw-exports.js';
import type { Undo } from '../fault.js';
import { neverMs } from './ballot-races.js';
import { commitBoth, commitUpTo, type Race, racing, stepsMs } from './commit-races.js';
import type { Stage } from './stage.js';

/** Within this time two owners leave out a third that is away, and purge a delete without it. */
const purgedMs = 7_000;

/** A history orders two operations only if time passes between them. */
const tickMs = 1;

export function raceExports(stage: Stage): Promise<Undo | undefined> {
  return racing(stage, async (run) => {
    for (const play of [prepareHalf, settleNothing, decideAlone, missWrite, pauseLate, returnAfterPurge]) {
      await run((race) => stage.sleep(exportsApartMs).then(() => play(race)));
      await stage.end();
    }
  });
}

/** Only one key of a commit has its intent. */
async function prepareHalf(race: Race): Promise<void> {
  const prepare = race.stage.holdSteps('prepare', race.keys[1]);
  const commit = commitBoth(race);
  await race.stage.sleep(stepsMs);
  await exportVia(race, race.home);
  prepare.release();
  await commit;
}

/** A commit is acknowledged, and both keys still hold intents. */
async function settleNothing(race: Race): Promise<void> {
  const settles = race.stage.holdSteps('settle');
  await commitBoth(race);
  await exportVia(race, race.home);
  settles.release();
}

/** Only the home has stored a decision, so it depends on the quorum whether the commit counts. */
async function decideAlone(race: Race): Promise<void> {
  const { stage, home, rival, third } = race;
  const { held, commit } = await commitUpTo(race, 'decide');
  for (const other of [rival, third]) stage.slow(home, other, neverMs);
  held.release();
  await stage.sleep(stepsMs);
  await stage.end();
  await exportVia(race, home);
  await commit;
}

/** The node that serves the export has missed a put. */
async function missWrite(race: Race): Promise<void> {
  const { stage, home, third, via } = race;
  stage.slow(home, third, neverMs);
  await via(home, { kind: 'put' });
  await exportVia(race, third);
}

/** Two puts follow each other between the pauses of the home and the rival. The rival gets only the second. */
async function pauseLate(race: Race): Promise<void> {
  const { stage, rival, third, keys, via } = race;
  stage.slow(third, rival, neverMs);
  const pause = stage.holdPauses(rival);
  await exportWithoutThird(race, async () => {
    await via(third, { kind: 'put' });
    await stage.sleep(tickMs);
    await via(rival, { kind: 'put', key: keys[1] });
    pause.release();
  });
}

/** The rival still holds a value whose delete was purged, and pauses before it learns that it was left out (rule *Absent owners*). */
async function returnAfterPurge(race: Race): Promise<void> {
  const { stage, home, rival, third, via } = race;
  const comeBack = stage.cut([rival], [home, third]);
  await via(home, { kind: 'delete' });
  await stage.sleep(purgedMs);
  await comeBack();
  await exportWithoutThird(race);
}

/** Exports through the home. The third owner pauses too late for the first try, so that try depends on the rival's image. */
async function exportWithoutThird(race: Race, meanwhile?: () => Promise<void>): Promise<void> {
  const { stage, home, third } = race;
  const pause = stage.holdPauses(third);
  const exported = exportVia(race, home);
  await Promise.race([pause.reached, exported]);
  await meanwhile?.();
  await stage.sleep(stepsMs);
  pause.release();
  await exported;
}

async function exportVia({ stage, clients }: Race, owner: Machine): Promise<void> {
  await stage.sleep(tickMs);
  const failure = await clients.get(owner)!.export({ prefix: '', readMs: 0 });
  if (failure !== undefined) stage.object('available', `an export got no moment: ${failure.message}`);
}
