/**
 * Leaves absent members out of purging (rule *Absent owners*). Each gets a new incarnation, so its copies count in no
 * quorum until they are rebuilt. That alone keeps deleted values from coming back. The conditions here make
 * sure that the cluster still has its quorums, and does not pay for a rebuild without need.
 */
import type { Background } from '../repair/background.js';
import type { Attendance } from './attendance.js';
import { missedByAll, type Report } from './proof.js';

export interface AbsenteesOptions {
  /** The other members that own something. */
  readonly peers: readonly number[];
  /** Returns the share of the thresholds of memory that counts now, for the sake of a smaller absent member. Default 1. */
  readonly thresholdShare?: (() => number) | undefined;
  /** The further conditions for leaving several members out. By default only one is left out. */
  readonly withoutSeveral?: {
    /** This member must use more memory than this. */
    readonly usedBytesMax: number;
    /** Returns whether the cluster can work while these members do not count. */
    canSpare(members: readonly number[]): boolean;
  };
}

export interface AbsenteesPorts extends Pick<Background, 'engine' | 'logger' | 'observer'> {
  readonly membership: {
    /** Raises the member's incarnation durably, so that it counts in no quorum until it is rebuilt. */
    leaveOut(member: number): Promise<void>;
    isLeftOut(member: number): boolean;
  };
}

export class Absentees {
  readonly #options: AbsenteesOptions;
  readonly #ports: AbsenteesPorts;
  readonly #attendance: Pick<Attendance, 'isAway'>;
  /** Names the members that were away, and those that were left out, when the newest round began. */
  #stateInRound = '';

  constructor(options: AbsenteesOptions, ports: AbsenteesPorts, attendance: Pick<Attendance, 'isAway'>) {
    this.#options = options;
    this.#ports = ports;
    this.#attendance = attendance;
  }

  /** Returns the members that the report of a new round names as absent. */
  enterRound(): number[] {
    const away = this.#away();
    this.#stateInRound = this.#stateOf(away);
    return away;
  }

  /**
   * Returns whether the next round should begin at once. It takes one round to leave several members out and
   * another to purge, and a busy cache would fill its last fifth during the usual rests before them.
   */
  needRound(): boolean {
    const away = this.#away();
    return away.length > 1 && this.#stateOf(away) !== this.#stateInRound && this.#allowsSeveral(away);
  }

  /**
   * Leaves out the members that all others miss, if the conditions hold.
   *
   * @param reports only the valid reports
   */
  async leaveOut(reports: readonly Report[]): Promise<void> {
    const absent = missedByAll(reports, this.#options.peers.length + 1);
    // If one of them has come back since the reports were taken, the next round decides anew.
    if (!absent.every((member) => this.#attendance.isAway(member))) return;
    if (absent.length > 1 && !this.#allowsSeveral(absent)) return;
    const counting = absent.filter((member) => !this.#ports.membership.isLeftOut(member));
    await Promise.all(counting.map((member) => this.#leaveOutMember(member)));
  }

  #allowsSeveral(absent: readonly number[]): boolean {
    const { withoutSeveral, thresholdShare } = this.#options;
    if (withoutSeveral === undefined) return false;
    const usedBytesMax = withoutSeveral.usedBytesMax * (thresholdShare?.() ?? 1);
    const isMemoryShort = this.#ports.engine.stats().memoryUsedBytes > usedBytesMax;
    return isMemoryShort && withoutSeveral.canSpare(absent);
  }

  async #leaveOutMember(member: number): Promise<void> {
    const { engine, membership, logger, observer } = this.#ports;
    observer?.leavingOut?.(member);
    await membership.leaveOut(member);
    const { remainderBytes } = engine.purging;
    logger.warn(
      { member, remainderBytes },
      'purging goes on without a member that is away; it is rebuilt when it comes back',
    );
  }

  #away(): number[] {
    return this.#options.peers.filter((member) => this.#attendance.isAway(member));
  }

  #stateOf(away: readonly number[]): string {
    return JSON.stringify([away, away.filter((member) => this.#ports.membership.isLeftOut(member))]);
  }
}
