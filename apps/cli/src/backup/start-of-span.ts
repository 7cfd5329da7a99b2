/**
 * Works out how much time has surely passed between backups. The nodes and the backup may share one clock, and a step of that
 * clock looks just like a pause. So no pause counts for more than the schedule's usual one, and the longest does not count.
 */
import type { RestorePoint } from './catalog.js';

type Point = Pick<RestorePoint, 'atMs' | 'clusterMs'>;

interface Pause {
  readonly endMs: number;
  readonly lengthMs: number;
}

/** A follower that runs leaves no pause of this length between its files, so shorter ones always count. */
const doubtfulMsMin = 60_000;

/** The schedule is judged by this many of the latest days with a backup, so that a new one soon counts. */
const scheduleDays = 8;

const dayMs = 86_400_000;

/** Returns the newest of the points that is surely older than the kept span. They come in the order of their writing. */
export function startOfSpan(points: readonly Point[], end: Point, keepMs: number): Point | undefined {
  const earlier = points.filter(({ atMs, clusterMs }) => atMs <= end.atMs && clusterMs <= end.clusterMs);
  const pauses = pausesBetween(earlier);
  const usualMs = usualPauseMs(pauses);
  let ageMs = 0;
  let longestMs = 0;
  while (ageMs - longestMs < keepMs) {
    const pause = pauses.pop();
    if (pause === undefined) return undefined;
    const isDoubtful = pause.lengthMs >= doubtfulMsMin;
    const countedMs = isDoubtful ? Math.min(pause.lengthMs, usualMs) : pause.lengthMs;
    ageMs += countedMs;
    if (isDoubtful) longestMs = Math.max(longestMs, countedMs);
  }
  return earlier[pauses.length];
}

function pausesBetween(points: readonly Point[]): Pause[] {
  const pauses: Pause[] = [];
  for (const { atMs } of points.slice(1)) {
    const beganMs = pauses.at(-1)?.endMs ?? points[0]!.atMs;
    // A point is no older than those before it, even if the clock was behind.
    const endMs = Math.max(atMs, beganMs);
    pauses.push({ endMs, lengthMs: endMs - beganMs });
  }
  return pauses;
}

/** Returns the length that a pause reached on more than three in four of the latest days. Runs by hand hardly change it. */
function usualPauseMs(pauses: readonly Pause[]): number {
  const longestByDay = new Map<number, number>();
  for (const { endMs, lengthMs } of pauses) {
    const day = Math.floor(endMs / dayMs);
    longestByDay.set(day, Math.max(lengthMs, longestByDay.get(day) ?? 0));
  }
  const lengthsMs = [...longestByDay.values()].slice(-scheduleDays).sort((a, b) => a - b);
  return lengthsMs[Math.ceil(lengthsMs.length / 4) - 1] ?? 0;
}
