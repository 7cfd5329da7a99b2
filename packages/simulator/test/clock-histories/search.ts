/** The events that histories consist of, and the search through all their orders. */
import type { Member } from './clock-cluster.js';
import { History, type Setting } from './history.js';

/** An event happens to a group of members, as to the nodes of one machine. Only events that say so take time. */
type Event = (history: History, group: readonly Member[]) => void;

export interface Step {
  readonly event: keyof typeof events;
  readonly group: readonly number[];
}

const events = {
  'steps ahead': stepping(60_000),
  'steps back': stepping(-60_000),
  'steps back within the bound': stepping(-450),
  'runs fast': drifting(2, { isRate: true }),
  'runs slow': drifting(-0.5, { isRate: true }),
  'is suspended': drifting(-1, { isRate: true }),
  'stands still': drifting(-1, { isRate: false }),
  'is corrected': (history, group) => history.correct(group),
  'is corrected slowly': (history, group) => {
    for (const share of [0.5, 1]) {
      const errorsMs = group.map((member) => history.errorMsOf(member) * share);
      for (const [index, member] of group.entries())
        history.shift(member, -errorsMs[index]!, { isRate: true });
      history.wait(2 * Math.max(500, ...errorsMs.map(Math.abs)));
    }
  },
  restarts: (history, group) => history.restart(group),
  'is cut off or reconnected': (history, group) => history.cutOrReconnect(group),
  'waits a second': (history) => history.wait(1_000),
  'waits until readings are stale': (history) => history.wait(61_000),
} satisfies Record<string, Event>;

/** Returns each event for each of the groups. Waiting concerns all members, and all may restart together. */
export function stepsOf({ zones }: Setting, groups: readonly (readonly number[])[]): Step[] {
  const all = Array.from(zones, (_, index) => index + 1);
  const steps = (Object.keys(events) as Step['event'][]).flatMap((event) =>
    (event.startsWith('waits') ? [all] : groups).map((group) => ({ event, group })),
  );
  return [...steps, { event: 'restarts', group: all }];
}

/** Runs every history of up to `depth` steps, the shortest first. It throws for the first one that breaks a promise. */
export function search(setting: Setting, steps: readonly Step[], depth: number): void {
  let histories: Step[][] = [[]];
  for (let length = 1; length <= depth; length += 1) {
    histories = histories.flatMap((before) => steps.map((step) => [...before, step]));
    for (const history of histories) run(setting, history);
  }
}

export function run(setting: Setting, steps: readonly Step[]): void {
  const history = new History(setting);
  try {
    for (const { event, group } of steps)
      events[event](
        history,
        group.map((number) => history.members[number - 1]!),
      );
    history.end();
  } catch (cause) {
    const story = steps.map(({ event, group }) => `${group.join('+')} ${event}`).join(', ');
    throw new Error(`${(cause as Error).message} after: ${story}`, { cause });
  }
}

function stepping(byMs: number): Event {
  return (history, group) => {
    for (const member of group) history.shift(member, byMs);
  };
}

/** The members exchange messages while the error is within the drift bound, just beyond it, and far beyond it. */
function drifting(gainPerMs: number, kind: { readonly isRate: boolean }): Event {
  return (history, group) => {
    for (const forMs of [200, 1_000, 20_000]) {
      for (const member of group) history.shift(member, gainPerMs * forMs, kind);
      history.wait(forMs);
    }
  };
}
