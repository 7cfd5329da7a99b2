import type { Failure } from '../history/simulated-client.js';
import type { Machine } from '../machines/machine.js';
import { hasUpdatesAlone, isUpdate, type Plan, type PlannedOperation } from '../plan/plan.js';
import { timeoutMsDefault } from '../plan/draw-operations.js';
import type { Profile } from '../plan/profile.js';
import { profiles } from '../plan/profiles.js';
import type { RunViolation } from './run-violation.js';

/**
 * Judges whether an operation was allowed to fail. While a majority of a key's owners is up, connected and on
 * time, every operation with default settings must succeed. Profiles with `isAvailable` keep such a majority
 * at all times; in the others only the liveness phase demands success.
 *
 * Where memory runs out, puts may be refused for that reason, and nothing else may fail. So no update ends
 * `unknown`, unless it races a plain write.
 */
export function judgeFailure(
  plan: Plan,
  { kind, key, level, timeoutMs, abandonMs }: PlannedOperation,
  { code, reason, outcome, message, operations }: Failure,
): RunViolation[] {
  const isDefault =
    (level === 'quorum' || level === 'linearizable' || isUpdate(kind)) &&
    timeoutMs >= timeoutMsDefault &&
    abandonMs === 0;
  if (!isAvailable(plan) || !isDefault) return [];
  const hasLimit = plan.cluster.memoryBytesMax !== undefined;
  // A conditional delete is sent as a put where its client knows no version.
  if (hasLimit && (kind === 'put' || isUpdate(kind)) && code === 'memory-full') return [];
  if (isUpdate(kind) && outcome === 'unknown' && !hasUpdatesAlone(key)) return [];
  // Another client may hold the lock until the timeout.
  if (reason === 'lock-not-acquired') return [];
  const checker = hasLimit ? 'full' : 'available';
  const what = `${kind} failed while a majority of the owners was well: ${message}`;
  return [{ checker, message: what, key: kind === 'scan' ? undefined : key, operations }];
}

/** Reports nodes that began a new incarnation although their disks never lost data. */
export function judgeLosses(machines: readonly Machine[]): RunViolation[] {
  const marked = machines
    .filter(
      ({ engine, everLostData, wasLeftOut }) =>
        !everLostData && !wasLeftOut && (engine?.incarnation ?? 1) > 1,
    )
    .map(({ id }) => id);
  const message = `a healthy node was treated as if it had lost its disk: ${marked.join(', ')}`;
  return marked.length === 0 ? [] : [{ checker: 'available', message, key: undefined, operations: [] }];
}

function isAvailable({ profile }: Plan): boolean {
  const { isAvailable = false }: Profile = profiles[profile];
  return isAvailable;
}
