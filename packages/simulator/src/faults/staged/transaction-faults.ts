/** Staged faults that strike between the steps of a commit (the rules from *Intents* to *Leftovers*). */
import { twinOf } from '../../plan/draw-transactions.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** The longest delays of a play. They outlast other operations, the patience of those that wait, or a purge round. */
const delaysMs = {
  prepare: [20, 100, 300],
  confirm: [100, 1_000],
  decide: [50, 1_200, 4_000],
  settle: [50, 1_200],
  close: [50, 400],
};

export async function slowSteps(stage: Stage): Promise<Undo> {
  let forMs = 0;
  for (const kind of Object.keys(delaysMs) as (keyof typeof delaysMs)[]) {
    if (!stage.chance(0.4)) continue;
    const delayMs = stage.pick(delaysMs[kind])!;
    stage.delaySteps(kind, delayMs);
    forMs = Math.max(forMs, Math.min(delayMs, 800));
  }
  stage.burst(2 * forMs, { paceMs: forMs / 10 });
  await stage.sleep(2 * forMs);
  return stage.end;
}

/** Rule *Confirm*: one of two keys exists at every moment, while commits check slowly that both are absent. */
export async function moveToken(stage: Stage): Promise<Undo> {
  const first = `serial-${Math.round(stage.nowMs)}`;
  const second = twinOf(first);
  const failures = await stage.probes.run([{ kind: 'put', key: first }]);
  stage.delaySteps('look', stage.between(30, 150));
  const moving = async (): Promise<void> => {
    for (let move = 0; move < 16; move += 1) {
      const [from, to] = move % 2 === 0 ? [first, second] : [second, first];
      failures.push(...(await stage.probes.run([{ kind: 'put', key: to }])));
      failures.push(...(await stage.probes.run([{ kind: 'delete', key: from }])));
      await stage.sleep(10);
    }
  };
  const checking = Array.from({ length: 30 }, async (_, index) => {
    await stage.sleep(5 * index);
    await stage.probes.run([{ kind: 'check-absent', key: first }]);
  });
  await Promise.all([moving(), ...checking]);
  // The checker of histories places each absence by itself, so it cannot tell that two of them never coincide.
  const passed = stage.serial.find(({ outcome, reads }) => outcome === 'ok' && reads[1]?.key === second);
  if (passed !== undefined && failures.length === 0)
    stage.object('serial-order', `${passed.name} passed, although one of the keys existed at every moment`);
  return stage.end;
}

/**
 * Rules *Decide*, *Settle*, *Blocked keys*, *Intent visibility* and *Leftovers*:
 * a coordinator dies or is cut off while its commits are half done.
 */
export async function loseCoordinator(stage: Stage): Promise<Undo> {
  const [lost, ...others] = stage.chance(0.5) ? stage.homesFirst : stage.members;
  stage.delaySteps(stage.pick(['confirm', 'decide', 'settle'] as const)!, 200);
  stage.burst(60, { paceMs: 20 });
  await stage.sleep(stage.between(20, 80));
  if (stage.chance(0.5)) await stage.restart(lost!);
  else stage.cut([lost!], others);
  stage.burst(1_200, { paceMs: 600 });
  await stage.sleep(1_200);
  return stage.end;
}

/** Rule *Leftovers*: a commit fails, and so does the settle of its first intent. Nobody reads that key afterwards. */
export async function strandIntent(stage: Stage): Promise<Undo> {
  const key = `serial-${Math.round(stage.nowMs)}`;
  const steps = [stage.holdSteps('prepare', twinOf(key)), stage.holdSteps('settle', key)];
  const commit = { checks: [], written: [key, twinOf(key)] };
  const committing = stage.probes.run([{ kind: 'commit', key, commit, abandonMs: 100 }]);
  for (const step of steps) {
    await stage.sleep(200);
    step.fail();
  }
  await committing;
  return stage.end;
}

/** Rule *Decide*: transactions are decided, but their coordinators do not learn that. */
export async function loseDecisions(stage: Stage): Promise<Undo> {
  stage.loseAnswers('decide');
  stage.delaySteps('settle', 1_200);
  stage.burst(1_200, { paceMs: 100 });
  await stage.sleep(1_200);
  return stage.end;
}
