import { messageOf, orderOfRound, progress } from '../harness/index.js';
import type { LoadFigures } from '../load/load.js';
import { startTarget, type Target } from '../load/target.js';
import type { Contender } from './contenders.js';
import { type OverviewOptions, type OverviewPart, overviewParts } from './options.js';
import type { Row } from './overview.js';
import { loadsOf } from './plan.js';
import { nameOf } from './tables.js';

/** V8 compiles only the client of a peer, but the client and three nodes of this store. */
const peerRunInShare = 1 / 4;

type Running = Target & { readonly name: string };

/** Measures one part after the other, while all contenders stay up. A part that fails sets the exit code, and the next one gets new servers. */
export async function* measureParts(
  contenders: readonly Contender[],
  options: OverviewOptions,
): AsyncGenerator<[OverviewPart, Row[]]> {
  const targets: Running[] = [];
  const stopAll = () => Promise.all(targets.splice(0).map((target) => target.stop()));
  for (const part of overviewParts.filter((name) => options.only.includes(name))) {
    try {
      for (const { name, system, durability } of contenders.slice(targets.length)) {
        const runInMs = options.runInMs * (system.startsWith('kv') ? 1 : peerRunInShare);
        targets.push({ ...(await startTarget({ system, durability, runInMs })), name });
      }
      yield [part, await measurePart(part, targets, options)];
    } catch (error) {
      progress(`the part ${part} failed: ${messageOf(error)}`);
      process.exitCode = 1;
      await stopAll();
    }
  }
  await stopAll();
}

/** Each round goes through all loads, so that the rounds of one figure lie far apart in time. */
async function measurePart(
  part: OverviewPart,
  targets: readonly Running[],
  options: OverviewOptions,
): Promise<Row[]> {
  const rows = loadsOf(part, options).map((load) => ({ load, cells: targets.map((): LoadFigures[] => []) }));
  for (let round = 1; round <= options.rounds; round += 1) {
    for (const { load, cells } of rows) {
      for (const index of orderOfRound(targets.length, round)) {
        const target = targets[index]!;
        const figures = await target
          .prepare(load)
          .then(() => target.measure(load))
          .catch((cause: unknown) => {
            throw new Error(`${target.name}: ${messageOf(cause)}`, { cause });
          });
        cells[index]!.push(figures);
        progress(
          `${part}, round ${round}: ${nameOf(part, load)}, ${target.name}: ${figures.opsPerSecond} a second`,
        );
      }
    }
  }
  return rows;
}
