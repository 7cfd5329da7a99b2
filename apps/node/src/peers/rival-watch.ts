import type { Directory } from '@kv/replication';

/**
 * Notices a second process of one member, which would issue the same versions as the first (rule 46). Each process draws an id. When
 * a caller shows another id than the process that answers the probes, that process is asked once more: if it still answers, the caller
 * is the second one.
 */
export class RivalWatch {
  /** By member: the id of the process that answered the last probe. */
  readonly #openings = new Map<number, number>();
  readonly #ask: (member: number) => Promise<number>;

  /** @param ask for the id of the process at the member's address; 0 = it tells none */
  constructor(ask: (member: number) => Promise<number>) {
    this.#ask = ask;
  }

  /** @param openingId 0 if no process answered, or one of an earlier release */
  probed(member: number, openingId: number): void {
    this.#openings.set(member, openingId);
  }

  /** Whether this directory is shown by the process that answered its member's last probe. */
  isKnown({ member, openingId }: Directory): boolean {
    return this.#openings.get(member) === openingId;
  }

  /** @param isElsewhere the caller names another address than the one that is known of its member */
  async hasRival({ member, openingId }: Directory, isElsewhere: boolean): Promise<boolean> {
    const isOther = (answered = 0): boolean => answered !== 0 && answered !== openingId;
    if (!isElsewhere && !isOther(this.#openings.get(member))) return false;
    const answered = await this.#ask(member).catch(() => 0);
    this.probed(member, answered);
    return isOther(answered);
  }
}
