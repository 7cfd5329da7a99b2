import type { Directory } from '@kv/replication';

/**
 * Notices a second process of one member, which would issue the same versions as the first (rule 46). Each process draws an id. When
 * a caller shows another id than the process that answers the probes, that process is asked once more: if it still answers, the caller
 * is the second one.
 */
export class RivalWatch {
  /** For each member, the id of the process that answered the last probe. */
  readonly #openings = new Map<number, number>();
  readonly #ask: (member: number) => Promise<number>;

  /** @param ask fetches the id of the process at the member's address, or 0 if that process tells none */
  constructor(ask: (member: number) => Promise<number>) {
    this.#ask = ask;
  }

  /** @param openingId 0 if no process answered, or if its release tells no id */
  probed(member: number, openingId: number): void {
    this.#openings.set(member, openingId);
  }

  /** Returns whether this directory is shown by the process that answered its member's last probe. */
  isKnown({ member, openingId }: Directory): boolean {
    return this.#openings.get(member) === openingId;
  }

  /** @param isElsewhere whether the caller names another address than the one that is known for its member */
  async hasRival({ member, openingId }: Directory, isElsewhere: boolean): Promise<boolean> {
    const isOther = (answered = 0): boolean => answered !== 0 && answered !== openingId;
    if (!isElsewhere && !isOther(this.#openings.get(member))) return false;
    const answered = await this.#ask(member).catch(() => 0);
    this.probed(member, answered);
    return isOther(answered);
  }
}
