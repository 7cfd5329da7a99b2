import { Session } from 'node:inspector';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import {
  type DeliberateBug,
  deliberateBugs,
  drawPlan,
  type Plan,
  type PlannedOperation,
} from '../src/index.js';
import { createSimulatedCluster } from '../src/machines/simulated-cluster.js';
import { startCluster, stopCluster } from '../src/runner/start-and-stop.js';
import { World } from '../src/world/world.js';

/**
 * Matches the files that an operation passes through, from its coordinator to each owner's engine, until its
 * caller is answered.
 */
const path = /\/(replication\/dist\/(?:coordinator|replica)\/.*|storage\/dist\/engine\/apply-records)\.js$/;
const afterwards = /deferred-replication|comparisons|rate-limiter|onSpared/;

const isLight = process.env['KV_TEST_LIGHT'] === '1';
/** A wrapper can divert operations to another path by accident. A bug that only replaces text has none. */
const bugs = deliberateBugs
  .filter((bug) => bug.replacements === undefined || Object.keys(bug.composition()).length > 0)
  .filter((_, index) => !isLight || index % 4 === 0);

const session = new Session();

/** Three nodes whose clocks and network are as they should be. */
function quietPlan(): Plan {
  const drawn = drawPlan(1, { nodes: 3 });
  const cluster = { ...drawn.cluster, delayMs: 1, delayVariesMs: 0, skewsMs: [0, 0, 0], rates: [1, 1, 1] };
  const client = { skewMs: 0, rate: 1, sequences: 1, endpoint: undefined };
  return {
    ...{ ...drawn, clients: [client], operations: [], faults: [] },
    cluster: { ...cluster, replicationFactor: 3, durability: 'always' },
  };
}

/** Returns the functions on that path that run for puts and gets, sent both singly and many at once. */
async function functionsRun(bug?: DeliberateBug): Promise<ReadonlySet<string>> {
  const world = new World({ readable: false });
  const cluster = createSimulatedCluster(quietPlan(), { world, bug });
  const client = cluster.clients[0]!;
  let functions: ReadonlySet<string> = new Set();
  await world.run(async () => {
    await startCluster(cluster.machines, world);
    takeCoverage();
    let id = 0;
    for (const count of [1, 24]) {
      for (const [kind, wantPrevious] of steps) {
        const operations = Array.from({ length: count }, (_, index): PlannedOperation => {
          id += 1;
          const waits = { thinkMs: 0, timeoutMs: 1_000, abandonMs: 0 };
          const what = { level: 'quorum', ttlMs: 0, valueBytes: 10, wantPrevious } as const;
          return { id, client: 0, sequence: index, kind, key: `k${index}`, ...what, ...waits };
        });
        await Promise.all(operations.map((operation) => client.run(operation)));
        // Wait until all owners have the writes, so that the next step finds the copies equal.
        await world.sleep(30);
      }
    }
    functions = takeCoverage();
    await stopCluster(cluster, world);
  });
  return functions;
}

const steps = [
  ['put', false],
  ['get', false],
  ['put', true],
  ['get', false],
] as const;

/** Returns the functions that ran since the last call. */
function takeCoverage(): ReadonlySet<string> {
  const names = new Set<string>();
  session.post('Profiler.takePreciseCoverage', (error, coverage) => {
    if (error !== null) throw error;
    for (const { url, functions } of coverage.result) {
      const file = path.exec(url)?.[1];
      if (file === undefined) continue;
      for (const { functionName, ranges } of functions) {
        const name = `${file}: ${functionName}`;
        if (functionName !== '' && ranges[0]!.count > 0 && !afterwards.test(name)) names.add(name);
      }
    }
  });
  return names;
}

describe('a deliberate bug', () => {
  let sound: ReadonlySet<string>;

  beforeAll(async () => {
    session.connect();
    session.post('Profiler.enable');
    session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
    await functionsRun(); // This warm-up runs the code that runs only once in a process.
    sound = await functionsRun();
  });

  afterAll(() => session.disconnect());

  it('is looked for where operations are carried out', () => {
    const files = new Set([...sound].map((name) => name.split(':')[0]));
    for (const file of [
      'coordinator/batching/write-batch',
      'coordinator/batching/read-batch',
      'replica/local-writes',
    ]) {
      expect(files).toContain(`replication/dist/${file}`);
    }
    expect(files).toContain('storage/dist/engine/apply-records');
  });

  it.each(bugs.map((bug) => [bug.name, bug] as const))(
    '%s leaves operations on the path that users take',
    async (_name, bug) => {
      const planted = await functionsRun(bug);
      expect([...sound].filter((name) => !planted.has(name))).toEqual([]);
    },
  );
});
