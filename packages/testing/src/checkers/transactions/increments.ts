/**
 * Judges the counters that commits add to. Every increment of a counter adds another power of two, so each sum tells exactly which
 * increments it holds. Nothing else writes a counter, and it never expires.
 */
import type { Version } from '../basic-types.js';
import { compareVersions } from '../version-order.js';
import type { SerialOperation, SerialWrite } from './serial-history.js';

/** A sum that a read has shown, or that a commit has returned for its increment by `by`. */
interface Sighting {
  readonly name: string;
  readonly sum: bigint;
  readonly version: Version;
  readonly by?: bigint | undefined;
}

/** Returns a sentence for each counter that has lost an increment, or holds one twice or without a commit. */
export function checkIncrements(history: readonly SerialOperation[]): string[] {
  return [...countersOf(history)].flatMap((key) => judgeCounter(key, history) ?? []);
}

/**
 * Returns the history for `checkSerialOrder`, to which an increment is a put of its sum. An increment that has not told its sum is left
 * out, and so are the reads of that sum.
 */
export function withSumsAsPuts(history: readonly SerialOperation[]): SerialOperation[] {
  const counters = countersOf(history);
  const told = new Set(history.flatMap(({ writes }) => writes.map(({ key, value }) => `${key} ${value}`)));
  return history.map((operation) => ({
    ...operation,
    reads: operation.reads.filter(
      ({ key, entry }) => entry === undefined || !counters.has(key) || told.has(`${key} ${entry.value}`),
    ),
    writes: operation.writes.filter(({ by, value }) => by === undefined || value !== undefined),
  }));
}

export function countersOf(history: readonly SerialOperation[]): Set<string> {
  return new Set(history.flatMap(({ writes }) => writes.filter(isIncrement).map(({ key }) => key)));
}

function judgeCounter(key: string, history: readonly SerialOperation[]): string | undefined {
  const possible = history
    .flatMap(({ outcome, writes }) => (outcome === 'not-applied' ? [] : writes))
    .reduce((all, write) => (write.key === key ? all | write.by! : all), 0n);
  let before: Sighting | undefined;
  for (const sighting of sightingsOf(key, history)) {
    const { name, sum, by } = sighting;
    const earlier = before?.sum ?? 0n;
    if ((sum & ~possible) !== 0n)
      return `${name} finds ${sum} in ${key}, with an amount that no commit has added`;
    if ((earlier & ~sum) !== 0n) return `${name} finds ${sum} in ${key}, which lacks a part of ${earlier}`;
    if (by !== undefined && (sum & ~earlier & by) === 0n)
      return `${name} is told the sum ${sum} of ${key}, to which it has not added its ${by}`;
    before = sighting;
  }
  return undefined;
}

/** The sightings are in the order of their versions, and an increment comes before the reads of its sum. */
function sightingsOf(key: string, history: readonly SerialOperation[]): Sighting[] {
  const strong = history.filter(({ kind, outcome }) => kind !== 'weak' && outcome === 'ok');
  const told = strong.flatMap(({ name, writes }) =>
    writes
      .filter((write) => write.key === key)
      .map(({ value, version, by }) => ({ name, sum: BigInt(value!), version: version!, by })),
  );
  const read = strong.flatMap(({ name, reads }) =>
    reads.flatMap(({ key: each, entry }) =>
      each === key && entry !== undefined ? [{ name, sum: BigInt(entry.value), version: entry.version }] : [],
    ),
  );
  return [...told, ...read].sort((a, b) => compareVersions(a.version, b.version));
}

function isIncrement({ by }: SerialWrite): boolean {
  return by !== undefined;
}
