import type { Version } from './basic-types.js';
import type { Findings } from './findings.js';
import { Floor } from './floor.js';
import type { WriteOperation } from './history.js';
import type { IndexedHistory } from './indexed-history.js';
import { isStrong, isWrite, type KeyHistory } from './key-history.js';
import { sweep } from './sweep.js';
import { compareVersions, textOfVersion } from './version-order.js';

/**
 * *Later wins*: an acknowledged write at QUORUM, ALL or LINEARIZABLE has a version above
 *
 * - every stamp of every attempt of a write at these levels that was acknowledged before it began, those that no client
 *   learnt of and those issued later included;
 * - every version that a read at these levels returned before it began;
 * - every stamp of every attempt of the same client's earlier writes at these levels whose outcome is unknown.
 *
 * So whatever is still in flight of an earlier write loses to it, whatever the clocks say. It is judged over
 * stamps because acknowledged versions alone hide two losses: an acknowledgement of an old stamp that arrives
 * after a second one was issued, and an abandoned attempt that comes back. Stamps of attempts answered `not
 * applied` do not count: nothing of them may exist, which *honest outcome* judges.
 *
 * A write at LINEARIZABLE may propose a version that is older than the write. Whatever its outcome, a replica stores that version only if it
 * lies above all that was acknowledged or read at these levels before the write began (rule *Fast path*).
 *
 * Judged: each acknowledged write at those levels that something came before.
 */
export function checkLaterWins(history: IndexedHistory, findings: Findings): void {
  const lowestStored = lowestStoredVersions(history);
  for (const key of history.keys.values()) {
    checkKey(key, findings);
    checkStored(key, lowestStored, findings);
  }
}

type LowestStored = ReadonlyMap<WriteOperation, Version>;

function lowestStoredVersions({ history, appendedWrites }: IndexedHistory): LowestStored {
  const lowest = new Map<WriteOperation, Version>();
  for (const [index, { version }] of (history.evidence.appended ?? []).entries()) {
    const write = appendedWrites[index];
    if (write?.level !== 'linearizable') continue;
    if (compareVersions(version, lowest.get(write) ?? version) <= 0) lowest.set(write, version);
  }
  return lowest;
}

function checkStored(key: KeyHistory, lowestStored: LowestStored, findings: Findings): void {
  const certain = new Floor();
  sweep(key, {
    ended: (operation) => certain.raiseByAnswer(operation),
    began: (write) => {
      if (!isWrite(write) || certain.version === undefined) return;
      const stored = lowestStored.get(write);
      if (stored === undefined || compareVersions(stored, certain.version) > 0) return;
      const because = `the later one was stored as ${textOfVersion(stored)}, which does not win`;
      findings.reportOperations(because, [certain.operation!, write]);
    },
  });
}

function checkKey(key: KeyHistory, findings: Findings): void {
  const beaten = new Floor();
  /** Holds the newest stamp of unknown outcome for each client. */
  const abandoned = new Map<number, Floor>();
  sweep(key, {
    ended: (operation) => {
      beaten.raiseByAnswer(operation);
      if (!isWrite(operation) || !isStrong(operation)) return;
      if (operation.outcome === 'ok') beaten.raiseByStamps(operation);
      else if (operation.outcome === 'unknown') floorOf(abandoned, operation).raiseByStamps(operation);
    },
    began: (write) => {
      if (!isWrite(write) || !isStrong(write) || write.outcome !== 'ok') return;
      const own = abandoned.get(write.client);
      if (beaten.version === undefined && own?.version === undefined) return;
      findings.judged += 1;
      const winner = [beaten, own].find(
        (floor) => floor?.version !== undefined && compareVersions(write.version!, floor.version) <= 0,
      );
      if (winner !== undefined)
        findings.reportOperations('the later one does not win', [winner.operation!, write]);
    },
  });
}

function floorOf(abandoned: Map<number, Floor>, { client }: WriteOperation): Floor {
  let floor = abandoned.get(client);
  if (floor === undefined) abandoned.set(client, (floor = new Floor()));
  return floor;
}
