/**
 * Works out how much time has surely passed between backups. The nodes and the backup may share one clock, and a step of that
 * clock looks just like a pause. So no pause counts for more than the schedule's usual one, and the longest does not count.
 */
import type { RestorePoint } from './catalog.js';
import type { Pacer } from './pacer.js';

type Point = Pick<RestorePoint, 'atMs' | 'clusterMs'>;

/** A follower that runs leaves no pause of this length between its files, so shorter ones always count. */
const doubtfulMsMin = 60_000;

/** The schedule is judged by this many of the latest days with a backup, so that a new one soon counts. */
const scheduleDays = 8;

const dayMs = 86_400_000;

/**
 * Returns the newest of the points that is surely older than the kept span.
 *
 * @param points yields them in the order of their writing. It is called twice, because they are too many to hold.
 */
export async function startOfSpan(
  points: () => Iterable<Point>,
  end: Point,
  keepMs: number,
  pacer?: Pacer,
): Promise<Point | undefined> {
  if (keepMs === Infinity) return undefined;
  const { pausesMs, longestByDay } = await pausesBetween(upTo(end, points()), pacer);
  const usualMs = usualPauseMs(longestByDay);
  let ageMs = 0;
  let longestMs = 0;
  while (ageMs - longestMs < keepMs) {
    const pauseMs = pausesMs.pop();
    if (pauseMs === undefined) return undefined;
    const isDoubtful = pauseMs >= doubtfulMsMin;
    const countedMs = isDoubtful ? Math.min(pauseMs, usualMs) : pauseMs;
    ageMs += countedMs;
    if (isDoubtful) longestMs = Math.max(longestMs, countedMs);
  }
  let index = 0;
  for (const point of upTo(end, points())) {
    if (pacer?.isDue) await pacer.pause();
    if (index++ === pausesMs.length) return point;
  }
  return undefined;
}

function* upTo(end: Point, points: Iterable<Point>): Generator<Point, void> {
  for (const point of points) if (point.atMs <= end.atMs && point.clusterMs <= end.clusterMs) yield point;
}

async function pausesBetween(points: Iterable<Point>, pacer: Pacer | undefined) {
  const pausesMs: number[] = [];
  const longestByDay = new Map<number, number>();
  let beganMs: number | undefined;
  for (const { atMs } of points) {
    if (pacer?.isDue) await pacer.pause();
    // A point is no older than those before it, even if the clock was behind.
    const endMs = Math.max(atMs, beganMs ?? atMs);
    if (beganMs !== undefined) {
      const day = Math.floor(endMs / dayMs);
      pausesMs.push(endMs - beganMs);
      longestByDay.set(day, Math.max(endMs - beganMs, longestByDay.get(day) ?? 0));
    }
    beganMs = endMs;
  }
  return { pausesMs, longestByDay };
}

/** Returns the length that a pause reached on more than three in four of the latest days. Runs by hand hardly change it. */
function usualPauseMs(longestByDay: ReadonlyMap<number, number>): number {
  const lengthsMs = [...longestByDay.values()].slice(-scheduleDays).sort((a, b) => a - b);
  return lengthsMs[Math.ceil(lengthsMs.length / 4) - 1] ?? 0;
}
