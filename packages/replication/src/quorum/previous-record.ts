import { compareVersions, physicalMs, type Version } from '@kv/hlc';
import { isExpired, type RecordView } from '@kv/storage';

import { tellsVersion, type WriteAnswer } from '../messages/replies.js';

/** What the acknowledging quorum held before this write (rule *Previous value*). */
export type PreviousRecord =
  | { readonly kind: 'not-asked' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'none' }
  | { readonly kind: 'value'; readonly record: RecordView };

export interface PreviousEvidence {
  /** The version that was acknowledged. */
  readonly version: Version;
  /** The version of the first round, if there were two rounds. */
  readonly firstVersion?: Version | undefined;
  readonly operationId: Uint8Array | undefined;
  /** The replicas that acknowledged: what each answered in the last round, and in the first if there were two. */
  readonly quorum: readonly {
    readonly last: WriteAnswer;
    readonly first?: WriteAnswer | undefined;
  }[];
}

/**
 * The newest record older than this write, and not of this operation, that a replica of the acknowledging quorum held
 * when it stored ours, over both rounds; a tombstone or an expired record counts as none.
 *
 * A replica that met this operation itself (`already`, or a record of ours that it cannot look behind) is blind below
 * that version: the record that it replaced was never reported, or the reply was lost. Unless another replica reports a
 * record above the blind spot, the answer is `unknown`, never a guess.
 */
export function previousRecord(evidence: PreviousEvidence): PreviousRecord {
  const search = new Search(evidence);
  for (const { last, first } of evidence.quorum) search.lookAt(last, evidence.version, first);
  return search.result();
}

class Search {
  readonly #evidence: PreviousEvidence;
  #newest: RecordView | undefined;
  #blindBelow: Version | undefined;

  constructor(evidence: PreviousEvidence) {
    this.#evidence = evidence;
  }

  /** `earlier` is the same replica's answer in the first round, if `answer` is from the second. */
  lookAt(answer: WriteAnswer | undefined, sent: Version, earlier?: WriteAnswer): void {
    if (answer?.kind !== 'stored' && answer?.kind !== 'newer') {
      this.#blind(sent);
      return;
    }
    const record = answer.previous;
    const { firstVersion } = this.#evidence;
    const olderVersion = sent === this.#evidence.version ? firstVersion : undefined;
    if (record === undefined) {
      // `stored` without a record means that the key was absent. `newer` without a record says nothing.
      if (answer.kind === 'newer') this.#blind(sent);
    } else if (compareVersions(record.stamp, this.#evidence.version) >= 0) {
      // The replica did not store this version, so only its answer in the first round can tell what it held.
      if (olderVersion !== undefined && earlier !== undefined && tellsVersion(earlier)) {
        this.lookAt(earlier, olderVersion);
      } else {
        this.#blind(this.#evidence.version);
      }
    } else if (!this.#isOurs(record)) {
      if (this.#newest === undefined || compareVersions(record.stamp, this.#newest.stamp) > 0) {
        this.#newest = record;
      }
    } else if (olderVersion !== undefined && compareVersions(record.stamp, olderVersion) === 0) {
      this.lookAt(earlier, olderVersion);
    } else {
      this.#blind(record.stamp);
    }
  }

  result(): PreviousRecord {
    const newest = this.#newest;
    const blind = this.#blindBelow;
    if (blind !== undefined && (newest === undefined || compareVersions(newest.stamp, blind) < 0)) {
      return { kind: 'unknown' };
    }
    // The transaction may or may not be committed, so either of its entries may be the previous one (rule *Intent visibility*).
    if (newest?.hasIntent === true) return { kind: 'unknown' };
    if (newest === undefined || newest.tombstone) return { kind: 'none' };
    if (isExpired(newest, physicalMs(this.#evidence.version.timestamp))) return { kind: 'none' };
    return { kind: 'value', record: newest };
  }

  #blind(below: Version): void {
    if (this.#blindBelow === undefined || compareVersions(below, this.#blindBelow) > 0)
      this.#blindBelow = below;
  }

  #isOurs(record: RecordView): boolean {
    const { version, firstVersion, operationId } = this.#evidence;
    if (compareVersions(record.version, version) === 0) return true;
    if (firstVersion !== undefined && compareVersions(record.version, firstVersion) === 0) return true;
    return operationId !== undefined && sameBytes(record.operationId, operationId);
  }
}

export function sameBytes(a: Uint8Array | undefined, b: Uint8Array): boolean {
  if (a?.length !== b.length) return false;
  return b.every((byte, index) => a[index] === byte);
}
