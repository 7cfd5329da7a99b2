/** A restore may bring back a job without its mark, because marks are replaced and deleted outside of transactions. This sweep mends that. */
import { frontsOfLanes } from '../../stored/fronts.js';
import { laneOf, withoutLane } from '../../stored/layout.js';
import { putMark } from '../../stored/marks.js';
import { unlessFull } from '../../stored/tables.js';
import type { Sleeper } from '../sleeper.js';
import type { Lanes, LanesOptions } from './lanes.js';

/** The sweep pauses for this long after each read. A mark that was on its way has then arrived. */
const readPauseMs = 1_000;

const roundPauseMs = 60_000;

export async function sweepLanes(
  lanes: Lanes,
  pauses: Sleeper,
  { tables, roster, report }: LanesOptions,
): Promise<void> {
  async function mark(key: string): Promise<void> {
    if (lanes.covers(key) || (await tables.laneJobs.getEntry(key, tables.options.read)) === undefined) return;
    await putMark(tables, laneOf(key)!, 0, { from: withoutLane(key), jobs: 1 }).catch(unlessFull);
  }

  while (!pauses.isStopped()) {
    try {
      for await (const fronts of frontsOfLanes(tables)) {
        const unmarked = fronts.map(({ jobs }) => jobs[0]!.key).filter((key) => !lanes.covers(key));
        await pauses.sleep(readPauseMs);
        if (pauses.isStopped()) return;
        await Promise.all(unmarked.filter((key) => roster.rankFor(key) === 0).map(mark));
      }
    } catch (error) {
      report(error);
    }
    await pauses.sleep(roundPauseMs);
  }
}
