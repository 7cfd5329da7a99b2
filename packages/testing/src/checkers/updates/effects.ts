import { versionRead } from '../floor.js';
import type { WriteOperation } from '../history.js';
import type { Version } from '../basic-types.js';
import { isStrong, type KeyHistory } from '../key-history.js';
import { compareVersions, textOfVersion } from '../version-order.js';
import { isTried } from './plain-operations.js';

/** One version that a write was given. */
export interface Stamped {
  readonly version: Version;
  readonly write: WriteOperation;
}

/**
 * The versions of a key that certainly took effect, rising: those that were acknowledged or read at a strong level, and those
 * that a try among them was applied to. A version that nobody wrote is left to *no phantom*.
 */
export function effectsOf(key: KeyHistory): Stamped[] {
  const open = [
    ...key.writes.filter((write) => isStrong(write) && write.outcome === 'ok').map(({ version }) => version),
    ...key.reads.filter(isStrong).map(versionRead),
  ];
  const effects = new Map<string, Stamped>();
  while (open.length > 0) {
    const version = open.pop();
    const write = version && key.writerOf(version);
    if (version === undefined || write === undefined || effects.has(textOfVersion(version))) continue;
    effects.set(textOfVersion(version), { version, write });
    if (isTried(write)) open.push(write.tried.before?.version);
  }
  return [...effects.values()].sort(byVersion);
}

export function byVersion(a: Stamped, b: Stamped): number {
  return compareVersions(a.version, b.version);
}

/**
 * Returns whether the client's answer says that this write or try did not take effect. Only a
 * touch may be repeated.
 */
export function isRuledOut(write: WriteOperation): boolean {
  if (!isTried(write) || write.outcome === 'ok') return write.outcome === 'not-applied';
  const { outcome, request } = write.update;
  return outcome === 'not-applied' || (outcome === 'ok' && request.kind !== 'touch');
}
