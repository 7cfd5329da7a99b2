/** The pure functions that decide when a partition may be purged (rules *Purge rounds* and *Absent owners*). */
import type { Timestamp } from '@kv/hlc';
import type { RoundDigests } from '@kv/storage';

import type { Incarnation } from '../messages/replies.js';
import { incarnationOf } from '../quorum/incarnations.js';
import type { Knowledge } from '../quorum/evidence.js';

/** What a member knew and held at the moment when it entered a round. */
export interface Report extends RoundDigests {
  readonly floor: Timestamp;
  readonly incarnations: readonly Incarnation[];
  /** The member's suspect partitions, whose digests prove nothing. */
  readonly suspects: ReadonlySet<number>;
  /** The members that had not answered the reporting member for a long time. */
  readonly absent: readonly number[];
}

/**
 * A report is valid only while its floor and its incarnations are the current ones. Otherwise a rebuild may have copied records
 * that the proof would purge elsewhere.
 */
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

/** @param reports has one report for each witness, or undefined for a witness that gave no valid one */
export function isProven(
  partition: number,
  reports: readonly (Report | undefined)[],
  { owners }: { readonly owners: number },
): boolean {
  const [first] = reports;
  if (first === undefined) return false;
  const isSame = ({ below, newerKeys }: Report): boolean =>
    below[2 * partition] === first.below[2 * partition] &&
    below[2 * partition + 1] === first.below[2 * partition + 1] &&
    // With only two reports, a newer record on one owner may hide an acknowledged one whose only other copy is on the absent owner.
    (reports.length === owners || newerKeys[partition] === first.newerKeys[partition]);
  return reports.every((report) => report !== undefined && !report.suspects.has(partition) && isSame(report));
}

/**
 * Returns the members that all others miss. It returns none unless the others miss exactly the same members,
 * and have lost nothing themselves. Otherwise two members that are cut off from each other would leave each
 * other out, and no quorum would remain.
 *
 * @param reports only the valid reports
 */
export function missedByAll(reports: readonly Report[], members: number): readonly number[] {
  const missed = reports[0]?.absent ?? [];
  const missesSame = ({ absent }: Report): boolean =>
    absent.length === missed.length && missed.every((member) => absent.includes(member));
  const agrees = (report: Report): boolean => missesSame(report) && report.suspects.size === 0;
  return reports.length + missed.length === members && reports.every(agrees) ? missed : [];
}
