/** When a partition may be purged, as decisions only (rules 18, 35). */
import type { Timestamp } from '@kv/hlc';
import type { RoundDigests } from '@kv/storage';

import type { Incarnation } from '../messages/replies.js';
import type { Decisions } from '../quorum/decisions.js';
import { incarnationOf } from '../quorum/incarnations.js';
import type { Knowledge } from '../quorum/evidence.js';

/** What a member knew and held at the moment when it entered a round. */
export interface Report extends RoundDigests {
  readonly floor: Timestamp;
  readonly incarnations: readonly Incarnation[];
  /** Partitions of which the digests prove nothing. */
  readonly suspects: ReadonlySet<number>;
  /** Members that had not answered it for long. */
  readonly absent: readonly number[];
}

/** Anything new since a report was taken ends its round: a rebuild may have copied what the proof would purge elsewhere. */
export function isValid(report: Report, known: Knowledge): boolean {
  return (
    report.floor === known.purgeFloor &&
    [...report.incarnations, ...known.incarnations].every(
      ({ member }) => incarnationOf(member, report) === incarnationOf(member, known),
    )
  );
}

/** Owners whose reports a proof needs: all of them, or two of three if the third was left out. */
export function witnessesAmong(
  owners: readonly number[],
  isLeftOut: (member: number) => boolean,
): readonly number[] {
  const present = owners.filter((member) => !isLeftOut(member));
  return owners.length === 3 && present.length === 2 ? present : owners;
}

/** @param reports of the witnesses; undefined: it gave no valid one */
export function isProven(
  partition: number,
  reports: readonly (Report | undefined)[],
  { owners, decisions }: { readonly owners: number; readonly decisions: Pick<Decisions, 'isReportedToo'> },
): boolean {
  const [first] = reports;
  if (first === undefined) return false;
  const isSame = ({ below, newerKeys }: Report): boolean =>
    below[2 * partition] === first.below[2 * partition] &&
    below[2 * partition + 1] === first.below[2 * partition + 1] &&
    // A newer record on one of two may hide an acknowledged one that only the absent owner has besides.
    (reports.length === owners || newerKeys[partition] === first.newerKeys[partition]);
  return reports.every(
    (report) =>
      report !== undefined && !report.suspects.has(partition) && decisions.isReportedToo(isSame(report)),
  );
}

/**
 * Whom the others may purge without. All of them must miss the same member, and have lost nothing themselves: else two that are cut
 * off from each other would leave each other out, and no quorum would be left.
 *
 * @param reports the valid ones
 */
export function memberToLeaveOut(reports: readonly Report[], members: number): number | undefined {
  const member = reports[0]?.absent[0];
  const agrees = ({ absent, suspects }: Report): boolean =>
    absent.length === 1 && absent[0] === member && suspects.size === 0;
  return reports.length === members - 1 && reports.every(agrees) ? member : undefined;
}
