import { value } from '../scenes/application.js';
import type { Condition, SceneParts } from '../scenes/condition.js';

/** A long garbage collection takes this long. */
const pauseMs = 150;

const readKeys = Array.from({ length: 300 }, (_, index) => `read:${index}`);
const inFlightKeys = Array.from({ length: 6 }, (_, index) => `in-flight:${index}`);

/**
 * Three nodes are killed in turn, and then pause in turn, each time with calls in flight. A steady load seldom
 * has a call in flight at the very node that fails, so it hardly shows what a hedge or a retry costs.
 */
export const failovers: Condition = {
  variants: [],
  duringMs: 0,
  async begin(parts) {
    const { cluster, client } = parts;
    const machines = cluster.machines.slice(0, 3);
    for (const machine of machines) {
      startCalls('at-kill', parts);
      await machine.kill();
      await cluster.world.sleep(500);
      await cluster.start(machine);
      await cluster.world.sleep(1_500);
    }
    // The pauses come last, because the client would avoid a node that has paused, and so miss its kill.
    for (const machine of [...machines, ...machines, ...machines]) {
      // A client hedges only after it has timed many reads, and only a small share of them.
      await client.getMany(readKeys);
      startCalls('at-pause', parts);
      machine.pause(pauseMs);
      await cluster.world.sleep(500);
    }
  },
};

function startCalls(moment: string, { client, load }: SceneParts): void {
  for (const key of inFlightKeys) {
    void load.measure(`get-${moment}`, () => client.get(`${key}:get`));
    void load.measure(`get-one-${moment}`, () => client.get(`${key}:get-one`, { consistency: 'one' }));
    void load.measure(`put-${moment}`, () => client.put(`${key}:put`, value));
    void load.measure(`increment-${moment}`, () => client.increment(`${key}:increment`));
  }
}
