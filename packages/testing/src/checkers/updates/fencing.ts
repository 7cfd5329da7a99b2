import type { Findings } from '../findings.js';
import type { History } from '../history.js';
import { describeLock } from './describe-update.js';
import type { LockOperation } from './update-history.js';

/**
 * *Fencing*: no two grants of a lock have the same token, and a lock that was asked for after another was granted has a higher
 * one. Where the history tells how long holders relied on their leases, each had stopped before a higher token was granted.
 *
 * Judged: each grant for which another grant has a higher token.
 */
export function checkFencing({ locks = [] }: History, findings: Findings): void {
  const granted = locks.filter(({ token }) => token !== undefined).sort((a, b) => b.token! - a.token!);
  /** Holds two of each key's grants with higher tokens: the lowest, and the one that was granted first. */
  const higher = new Map<string, Higher>();
  for (const lock of granted) {
    const above = higher.get(lock.key);
    const first = above === undefined || lock.endedMs < above.first.endedMs ? lock : above.first;
    higher.set(lock.key, { lowest: lock, first });
    if (above === undefined) continue;
    findings.judged += 1;
    const [wrong, other] = wrongGrant(lock, above) ?? [];
    if (other === undefined) continue;
    findings.report(lock.key, [other, lock], () => `${wrong}: ${describeLock(other)}; ${describeLock(lock)}`);
  }
}

interface Higher {
  readonly lowest: LockOperation;
  readonly first: LockOperation;
}

function wrongGrant(lock: LockOperation, { lowest, first }: Higher): [string, LockOperation] | undefined {
  if (lock.token === lowest.token) return ['one token, two grants', lowest];
  if (first.endedMs < lock.beganMs) return ['the token falls', first];
  return first.endedMs < (lock.heldUntilMs ?? -Infinity) ? ['two holders at once', first] : undefined;
}
