/**
 * Clients that each await one operation: this store at `quorum` as a share of the floor, which is the simplest Node.js programs with the same
 * messages and syncs. `src/peers/floor.ts` describes them.
 *
 *     node benchmarks/floor/floor.bench.mjs [turns, 15] [run-in of each load in ms, 8000]
 *
 * @quick 1 200
 * @needs linux
 */
import { inTurns, printRatio } from '../dist/harness/index.js';
import { defaultLoad } from '../dist/load/load.js';
import { startTarget } from '../dist/load/target.js';

const [turns = 15, runInMs = 8_000] = process.argv.slice(2).map(Number);
// After a pause this store's clients check their nodes and fetch the ring, which takes half a second.
const turn = { ...defaultLoad, warmUpMs: 600, durationMs: 400 };
const loads = [10, 1].flatMap((clients) =>
  ['put', 'get'].map((workload) => ({ ...turn, workload, clients, inFlight: clients })),
);

const [kv, floor] = await Promise.all(
  ['kv-quorum', 'floor'].map((system) => startTarget({ system, durability: 'always', runInMs: 1 })),
);
try {
  await kv.prepare(defaultLoad);
  for (const load of loads) {
    await kv.measure({ ...load, durationMs: runInMs });
    await floor.measure({ ...load, durationMs: runInMs / 4 });
  }
  for (const load of loads) {
    const sides = [kv, floor].map((target) => async () => (await target.measure(load)).opsPerSecond);
    printRatio(`${load.workload}s, ${load.clients} in flight, kv ÷ floor`, await inTurns(sides, turns));
  }
} finally {
  await Promise.all([kv.stop(), floor.stop()]);
}
