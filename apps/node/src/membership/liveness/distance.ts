import { nearerByMs } from '@kv/streams';

/** Returns the nodes with the nearest first. Equally near ones keep their order, so that they can still take turns. */
export function nearestFirst<T>(nodes: readonly T[], roundTripMsOf: (node: T) => number): T[] {
  const rest = [...nodes];
  const ordered: T[] = [];
  while (rest.length > 0) {
    const shortestMs = Math.min(...rest.map(roundTripMsOf));
    const next = rest.findIndex((node) => roundTripMsOf(node) < shortestMs + nearerByMs);
    ordered.push(...rest.splice(next, 1));
  }
  return ordered;
}
