/** Races around the moment of a merged commit, which has no step to confirm (rules *Merged commits* and *Merged steps*). */
import type { Probe } from '../../history/probes.js';
import type { Failure } from '../../history/simulated-client.js';
import type { Undo } from '../fault.js';
import { missedProbeMs } from './ballot-races.js';
import { catchUp, commitUpTo, lastPut, prepareLate, type Race, racing, stepsMs } from './commit-races.js';
import type { Stage } from './stage.js';

export function raceMergedCommits(stage: Stage): Promise<Undo | undefined> {
  return racing(stage, async (run, { home, rival }) => {
    for (const play of [prepareLate, lookLate, moveBetweenLooks, overtakeCheck, shareCheck, outliveCaller])
      await run(play);
    const mend = stage.cut([home], [rival]);
    await stage.sleep(missedProbeMs);
    await run((race) => prepareLate(race, rival));
    await run(refuseForDroppedWrite);
    await mend();
    await run(loseHome);
  });
}

/**
 * The checks of a commit never hold together: the first key is replaced before the second one is deleted. The home has yet to hear of the
 * second key, so it takes its ballot, and looks only afterwards.
 */
async function lookLate({ stage, home, rival, keys, via }: Race): Promise<void> {
  const absent = `${keys[1]}-absent`;
  const checks = [lastPut(stage, keys[0]), { key: absent, entry: undefined }];
  const undo = stage.slow(rival, home, 3 * stepsMs);
  const failures = await via(rival, { kind: 'put', key: absent });
  const look = stage.holdSteps('look', absent);
  const commit = via(home, { kind: 'commit', commit: { checks, written: [keys[0]] } });
  await stage.sleep(stepsMs / 2);
  await undo();
  await catchUp(stage, rival);
  failures.push(...(await via(rival, { kind: 'put', timeoutMs: 3 * stepsMs })));
  await via(rival, { kind: 'delete', key: absent });
  look.release();
  await commit;
  if (failures.length === 0) objectIfPassed(stage, absent);
}

/** One of two keys exists at every moment, but each is absent at its first look. */
async function moveBetweenLooks({ stage, home, keys, via }: Race): Promise<void> {
  const [first, second] = keys;
  await via(home, { kind: 'delete', key: first });
  const look = stage.holdSteps('look', second);
  const checks = keys.map((key) => ({ key, entry: undefined }));
  const commit = via(home, { kind: 'commit', commit: { checks, written: [] } });
  await stage.sleep(stepsMs);
  const failures = await via(home, { kind: 'put', key: first });
  await via(home, { kind: 'delete', key: second });
  look.release();
  await commit;
  if (failures.length === 0) objectIfPassed(stage, second);
}

/** The checker of histories places each absence by itself, so it cannot tell that an absence never coincides with another check. */
function objectIfPassed(stage: Stage, secondChecked: string): void {
  const passed = stage.serial.find(
    ({ outcome, reads }) => outcome === 'ok' && reads[1]?.key === secondChecked,
  );
  if (passed !== undefined)
    stage.object('serial-order', `${passed.name} passed, although its checks never held together`);
}

/** A put replaces the key that a commit only checks, and the written key is read afterwards. */
async function overtakeCheck(race: Race): Promise<void> {
  const { stage, home, keys, via } = race;
  const commit = { checks: [lastPut(stage, keys[1])], written: [keys[0]] };
  const { held, commit: committing } = await commitUpTo(race, 'prepare', () =>
    via(home, { kind: 'commit', commit }),
  );
  await stage.sleep(stepsMs);
  await via(home, { kind: 'put', key: keys[1] });
  await stage.sleep(1);
  const read = via(race.rival, { kind: 'get' });
  await stage.sleep(stepsMs);
  held.release();
  await Promise.all([committing, read]);
}

/** Two commits of one merged commit expect the same entry, and both replace it. */
async function shareCheck(race: Race): Promise<void> {
  const commit = { checks: [lastPut(race.stage, race.keys[0])], written: race.keys };
  await (
    await merge(race, 'decide', [{ commit }, { commit }])
  )();
}

/** The time of one commit ends while the intents hold its writes. */
async function outliveCaller(race: Race): Promise<void> {
  const { stage, home, keys, via } = race;
  const [first, second] = keys.map((key) => ({ checks: [], written: [key, `${key}-twin`] }));
  const resume = await merge(race, 'prepare', [
    { commit: first!, timeoutMs: 4 * stepsMs },
    { commit: second! },
  ]);
  await stage.sleep(4 * stepsMs);
  await resume();
  // The client's last attempt ends `unknown`, so the history would allow the write.
  const twin = first!.written[1]!;
  await via(home, { kind: 'get', key: twin });
  const isRead = stage.serial.some(({ reads }) => reads[0]?.key === twin && reads[0].entry !== undefined);
  const isAcknowledged = stage.serial.some(
    ({ outcome, writes }) => outcome === 'ok' && writes[1]?.key === twin,
  );
  if (isRead && !isAcknowledged)
    stage.object('serial-order', `the commit on ${twin} was decided after its deadline`);
}

/** The second commit fails its check by the write of the first, but the rival closes the status before the decision. */
async function refuseForDroppedWrite(race: Race): Promise<void> {
  const { stage, rival, keys, via } = race;
  const checks = [lastPut(stage, keys[0])];
  const resume = await merge(race, 'decide', [
    { commit: { checks, written: keys } },
    { commit: { checks, written: [keys[1]] } },
  ]);
  await stage.sleep(stepsMs);
  await via(rival, { kind: 'get' });
  await resume();
}

/** The home dies before or after the decision, so the clients' fences have to tell which of the commits have taken effect. */
async function loseHome(race: Race): Promise<void> {
  const { stage, home, rival, third, keys } = race;
  const client = stage.createClient([home.host, rival.host, third.host], { isOrdering: false });
  const via: Race['via'] = (_, probe) => stage.probes.run([{ key: keys[0], ...probe }], [client]);
  // By this read the client learns which node is the home.
  await via(home, { kind: 'get' });
  await stage.sleep(stepsMs);
  const commit = { checks: [], written: keys };
  const resume = await merge({ ...race, via }, stage.pick(['decide', 'settle'] as const)!, [
    { commit },
    { commit },
    { commit },
  ]);
  await stage.restart(home);
  await resume();
  await client.close();
}

/**
 * Lets these commits wait behind another one that has their keys, so that they merge. Resolves once they stand still before this kind of
 * step, with the function that lets them end.
 */
async function merge(
  race: Race,
  kind: 'prepare' | 'decide' | 'settle',
  probes: readonly Pick<Probe, 'commit' | 'timeoutMs'>[],
): Promise<() => Promise<void>> {
  const { stage, home, keys, via } = race;
  const blocker = `${keys[0]}-blocker`;
  const checks = keys.map((key) => lastPut(stage, key));
  const ahead = await commitUpTo(race, 'settle', () =>
    via(home, { kind: 'commit', commit: { checks, written: [blocker] } }),
  );
  const commits: Promise<Failure[]>[] = probes.map((probe) => via(home, { kind: 'commit', ...probe }));
  await stage.sleep(stepsMs / 2);
  ahead.held.release();
  const held = stage.holdSteps(kind);
  await Promise.race([held.reached, Promise.all(commits)]);
  return async () => {
    held.release();
    await Promise.all([ahead.commit, ...commits]);
  };
}
