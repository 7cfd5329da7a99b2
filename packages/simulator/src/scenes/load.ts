import { unknown } from '@kv/client';
import type { SeededRandom } from '@kv/testing';

import { waitUntil } from '../runner/start-and-stop.js';
import type { Phase, Sample } from './report.js';
import type { SceneCluster } from './scene-cluster.js';

export type Operation = (random: SeededRandom) => Promise<unknown>;

/** Operations that have not ended this long after the last phase count as failed. */
const finishMsMax = 60_000;

/** Begins the operations of a scene, and records how they fare. */
export class Load {
  readonly samples: Sample[] = [];
  /** Operations that begin before the first phase are not judged. */
  phase: Phase | undefined;
  isRunning = true;
  lostPrevious = 0;
  readonly #cluster: SceneCluster;
  #inFlight = 0;

  constructor(cluster: SceneCluster) {
    this.#cluster = cluster;
  }

  /** Begins an operation at random times. None waits for an earlier one, so a slow store does not lower the load. */
  add(kind: string, perSecond: number, operation: Operation): void {
    const random = this.#cluster.newRandom();
    this.repeat(() => {
      void this.measure(kind, () => operation(random));
      return this.#cluster.world.sleep((-1_000 / perSecond) * Math.log(1 - random.float()));
    });
  }

  /** Runs one step after the other in the background, until the scene ends or `isWanted` returns false. */
  repeat(step: () => Promise<void>, isWanted = () => true): void {
    const loop = async (): Promise<void> => {
      while (this.isRunning && isWanted()) await step();
    };
    void loop();
  }

  async measure(kind: string, operation: () => Promise<unknown>): Promise<void> {
    const { world } = this.#cluster;
    const sample: Sample = {
      kind,
      phase: this.phase,
      beganAtMs: world.nowMs,
      tookMs: finishMsMax,
      error: 'it did not end',
    };
    this.samples.push(sample);
    this.#inFlight += 1;
    try {
      const result = (await operation()) as { previous?: unknown } | undefined;
      if (result?.previous === unknown) this.lostPrevious += 1;
      sample.error = undefined;
    } catch (error) {
      sample.error = String(error);
    }
    sample.tookMs = world.nowMs - sample.beganAtMs;
    this.#inFlight -= 1;
  }

  async finish(): Promise<void> {
    this.isRunning = false;
    await waitUntil(() => this.#inFlight === 0, { withinMs: finishMsMax, world: this.#cluster.world });
  }
}
