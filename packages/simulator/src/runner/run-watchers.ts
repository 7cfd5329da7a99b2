import type { ClientWatcher } from '../history/client-watcher.js';
import type { SimulatedClient } from '../history/simulated-client.js';
import type { Plan } from '../plan/plan.js';
import { labels, type World } from '../world/world.js';
import { type RunViolation, violationOf } from './run-violation.js';
import { waitUntil } from './start-and-stop.js';

/** A client gives a silent listing 15 seconds, and pauses for up to 3 before it calls again. */
const catchUpMsMax = 20_000;

export interface RunningWatchers {
  /** Makes all watchers read at once and stay. Call it when the faults have stopped. */
  hurry(): void;
  /** Call this after the last write. It waits until each watch has a mark later than now, and closes it. */
  finish(): Promise<RunViolation[]>;
}

/** Starts the watchers of a plan at their times, counted from now. */
export function runWatchers(
  plan: Plan,
  { clients, world }: { readonly clients: readonly SimulatedClient[]; readonly world: World },
): RunningWatchers {
  const watchers: ClientWatcher[] = [];
  for (const planned of plan.watchers.filter(({ atMs }) => atMs < plan.safetyMs)) {
    const client = clients[planned.client]!;
    const event = { process: client.process, label: labels.client };
    world.after(planned.atMs, event, () => watchers.push(client.watch(planned)));
  }
  return {
    hurry: () => {
      for (const watcher of watchers) watcher.hurry();
    },
    finish: async () => {
      const quietMs = world.nowMs;
      const isBehind = ({ vouchedMs }: ClientWatcher): boolean => vouchedMs <= quietMs;
      const haveCaughtUp = await waitUntil(() => !watchers.some(isBehind), { withinMs: catchUpMsMax, world });
      for (const watcher of watchers) watcher.close({ isAtEnd: true });
      const message = `a watch has had no new mark for ${catchUpMsMax} ms after the liveness phase`;
      return haveCaughtUp ? [] : [violationOf('watch-converges', message)];
    },
  };
}
