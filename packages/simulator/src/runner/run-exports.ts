import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import { exportsApartMs } from '../plan/draw-exports.js';
import type { Plan } from '../plan/plan.js';
import type { World } from '../world/world.js';
import type { Bursts } from './bursts.js';
import { type RunViolation, violationOf } from './run-violation.js';
import { waitUntil } from './start-and-stop.js';

/** A member that has missed the end of an export keeps its image for a minute. */
const forgottenMsMax = 65_000;

/** Without faults, all members hear of the end of an export within this time. */
const droppedMsMax = 1_000;

/** Clients are busy for this long around the start of an export, so that its moment meets operations in flight. */
const burstMs = 40;

interface ExportsRun extends SimulatedCluster {
  readonly world: World;
  readonly bursts: Bursts;
}

/**
 * Takes the exports of a plan at their times, counted from now. Call `finish` after the liveness phase. It demands that one more export
 * gets a moment, and that no image is left.
 */
export function runExports(
  { exports = [], safetyMs }: Plan,
  { clients, evidence, world, bursts }: ExportsRun,
): { finish(): Promise<RunViolation[]> } {
  const running = exports
    .filter(({ atMs }) => atMs < safetyMs)
    .map(async (planned) => {
      const client = clients[planned.client]!;
      await client.sleep(planned.atMs);
      bursts.call(burstMs, { paceMs: burstMs / 2 });
      await client.sleep(burstMs / 2);
      await client.export(planned);
    });
  const leftImages = async (withinMs: number): Promise<RunViolation[]> =>
    (await waitUntil(() => !evidence.exports.hasOpenImages, { withinMs, world }))
      ? []
      : [violationOf('liveness', `an image is left ${withinMs} ms after the last export`)];
  return {
    finish: async () => {
      if (running.length === 0) return [];
      await Promise.all(running);
      const [problems] = await Promise.all([leftImages(forgottenMsMax), world.sleep(exportsApartMs)]);
      const failure = await clients[0]!.export({ prefix: '', readMs: 0 });
      if (failure !== undefined)
        problems.push(
          violationOf('liveness', `an export gets no moment after the last fault: ${failure.message}`),
        );
      return [...problems, ...(await leftImages(droppedMsMax))];
    },
  };
}
