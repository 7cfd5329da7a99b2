import type { Findings } from './findings.js';
import { Floor, isReadBelow } from './floor.js';
import type { Operation, ReadOperation } from './history.js';
import type { IndexedHistory } from './indexed-history.js';
import { isStrong, isWrite, type KeyHistory } from './key-history.js';
import { sweep } from './sweep.js';
import { isSameVersion } from './version-order.js';

/**
 * *Monotonic*: a read at QUORUM, ALL or LINEARIZABLE that began after another such read had ended returns no
 * older version, no matter which client wrote it at which level; and a version that a read found deleted or
 * expired is not alive for a later one.
 *
 * Judged: each answered read at those levels against the newest version told by reads that ended before it began.
 */
export function checkMonotonic(history: IndexedHistory, findings: Findings): void {
  for (const key of history.keys.values()) checkKey(history, key, findings);
}

function checkKey(history: IndexedHistory, key: KeyHistory, findings: Findings): void {
  const seen = new Floor();
  /**
   * Tracks the newest version that was found hidden. If an older one reappears, the check
   * against `seen` catches it.
   */
  const hidden = new Floor();
  const isTold = (operation: Operation): operation is ReadOperation =>
    !isWrite(operation) && isStrong(operation) && operation.answer !== undefined;
  sweep(key, {
    ended: (operation) => {
      if (!isTold(operation)) return;
      seen.raiseByAnswer(operation);
      if (operation.answer?.kind === 'hidden') hidden.raiseByAnswer(operation);
    },
    began: (read) => {
      if (!isTold(read) || seen.version === undefined) return;
      findings.judged += 1;
      if (isReadBelow(read, seen.version, { history, key })) {
        findings.reportOperations('older than what was read before', [seen.operation!, read]);
        return;
      }
      const { answer } = read;
      const isBack =
        answer?.kind === 'value' &&
        hidden.version !== undefined &&
        isSameVersion(answer.version, hidden.version);
      if (isBack) findings.reportOperations('expired, then alive again', [hidden.operation!, read]);
    },
  });
}
