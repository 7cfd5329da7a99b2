import type { Incarnation } from '../messages/replies.js';
import type { Decisions } from './decisions.js';

/** An answer that tells incarnations; a call that failed tells none. */
export interface Telling {
  readonly kind?: string;
  readonly incarnations?: readonly Incarnation[];
}

/**
 * What the replies of one operation told of the owners' incarnations (rule *Incarnations*).
 *
 * A replica that acknowledges and then loses its disk is rebuilt by others. If the acknowledgement still counted, it
 * could complete a quorum whose record is on one replica only. The sources of the rebuild learn of the loss before they
 * serve it. So any later reply of theirs tells the coordinator of the loss.
 *
 * A member that is not named is in its first incarnation. So the lists are empty, and all of this costs nothing, until
 * data was lost.
 */
export class Incarnations {
  readonly #counts: Decisions['countsIncarnation'];
  #newest: Map<number, number> | undefined;

  constructor({ countsIncarnation }: Pick<Decisions, 'countsIncarnation'>) {
    this.#counts = countsIncarnation;
  }

  /**
   * Notes the incarnations of an answer. Returns whether any answer so far has named one, since only then can answers
   * be outdated.
   */
  hear({ incarnations }: Telling): boolean {
    if (incarnations !== undefined && incarnations.length > 0) {
      this.#newest ??= new Map();
      for (const { member, incarnation } of incarnations) {
        if (incarnation > (this.#newest.get(member) ?? 1)) this.#newest.set(member, incarnation);
      }
    }
    return this.#newest !== undefined;
  }

  /** Returns whether the answers of this incarnation of the member no longer count. */
  isOutdated(member: number, incarnation: number): boolean {
    return !this.#counts(incarnation, this.#newest?.get(member) ?? 1);
  }

  /** Replaces the answers of outdated incarnations with `outdated`. */
  sift<Answer extends Telling>(answers: Map<number, Answer>, outdated: Answer): void {
    for (const [member, answer] of answers) {
      if (answer.incarnations === undefined) continue;
      if (this.isOutdated(member, incarnationOf(member, answer))) answers.set(member, outdated);
    }
  }
}

/** Returns the member's incarnation according to this reply. */
export function incarnationOf(member: number, { incarnations }: Telling): number {
  if (incarnations !== undefined) {
    for (const entry of incarnations) if (entry.member === member) return entry.incarnation;
  }
  return 1;
}
