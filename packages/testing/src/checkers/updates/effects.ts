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
  const all = [...effects.values()].sort(byVersion);
  return all.filter((effect) => !isOverwrittenUnseen(effect, key, all));
}

/**
 * A ticket that an update has passed over is acknowledged if a concurrent plain write has replaced that update
 * (rule *Expired tickets*). It then lies just before that write, and not where its version is. Nothing may have seen it.
 */
function isOverwrittenUnseen({ version, write }: Stamped, key: KeyHistory, all: readonly Stamped[]): boolean {
  if (write.level !== 'linearizable' || isTried(write)) return false;
  const next = all.find((each) => isTried(each.write) && compareVersions(each.version, version) > 0);
  if (next === undefined || compareVersions(baseOf(next) ?? version, version) > 0) return false;
  const seen = [...key.reads.filter(isStrong).map(versionRead), ...all.map(baseOf)];
  if (seen.some((other) => other !== undefined && compareVersions(other, version) === 0)) return false;
  return key.writes.some(
    (other) =>
      !isTried(other) &&
      overlaps(other, write) &&
      other.stamps.some((stamp) => !stamp.disowned && compareVersions(stamp.version, next.version) > 0),
  );
}

function baseOf({ write }: Stamped): Version | undefined {
  return isTried(write) ? write.tried.before?.version : undefined;
}

/** Returns whether `other` can have taken effect while `write` ran. Without a quorum's acknowledgement it may do so after its end. */
function overlaps(other: WriteOperation, write: WriteOperation): boolean {
  if (other.outcome === 'not-applied' || other.beganMs > write.endedMs) return false;
  return other.outcome !== 'ok' || !isStrong(other) || other.endedMs >= write.beganMs;
}

export function byVersion(a: Stamped, b: Stamped): number {
  return compareVersions(a.version, b.version);
}

/** Returns whether the client's answer says that this write or try did not take effect. */
export function isRuledOut(write: WriteOperation): boolean {
  if (!isTried(write) || write.outcome === 'ok') return write.outcome === 'not-applied';
  const { outcome } = write.update;
  return outcome === 'not-applied' || outcome === 'ok';
}
