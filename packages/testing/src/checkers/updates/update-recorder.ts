import type { Outcome } from '../basic-types.js';
import { isSameVersion } from '../version-order.js';
import type { LockOperation, Try, UpdateAnswer, UpdateOperation } from './update-history.js';

export type UpdateStart = Pick<UpdateOperation, 'client' | 'key' | 'request'>;
export type LockStart = Pick<LockOperation, 'client' | 'key'>;

export interface RecordedUpdate {
  readonly id: number;
  /** Records a try, even after the update has ended. A repeated version counts once. */
  tried(tried: Try): void;
  /** Ends the update with its answer, or with the outcome of a failure. It may be called only once. */
  ended(result: UpdateAnswer | Exclude<Outcome, 'ok'>): void;
}

export interface RecordedLock {
  readonly id: number;
  /** Ends the request, and may be called only once. The token is undefined if the lock was not granted. */
  ended(token: number | undefined): void;
  /** Records that the holder relies on its lease at this moment. */
  held(): void;
}

/** The source of ids and times, which is shared with the rest of the history. */
export interface Numbering {
  nextId(): number;
  moment(): number;
}

/** The part of a history recorder that keeps updates and locks. Entries are replaced, so a copy of a list stays as it is. */
export class UpdateRecorder {
  readonly updates: UpdateOperation[] = [];
  readonly locks: LockOperation[] = [];
  readonly #numbering: Numbering;

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  update(start: UpdateStart): RecordedUpdate {
    const { updates } = this;
    const begun = { ...start, ...this.#begin(), level: 'linearizable', outcome: 'unknown' } as const;
    const index = updates.push({ ...begun, answer: undefined, tries: [] }) - 1;
    return {
      id: begun.id,
      tried: (tried) => {
        const { tries } = updates[index]!;
        if (tries.some(({ after }) => isSameVersion(after.version, tried.after.version))) return;
        updates[index] = { ...updates[index]!, tries: [...tries, tried] };
      },
      ended: (result) => {
        const end =
          typeof result === 'string' ? { outcome: result } : { outcome: 'ok' as const, answer: result };
        updates[index] = { ...updates[index]!, ...end, endedMs: this.#numbering.moment() };
      },
    };
  }

  lock(start: LockStart): RecordedLock {
    const { locks } = this;
    const begun = { ...start, ...this.#begin(), token: undefined };
    const index = locks.push(begun) - 1;
    return {
      id: begun.id,
      ended: (token) => void (locks[index] = { ...locks[index]!, token, endedMs: this.#numbering.moment() }),
      held: () => void (locks[index] = { ...locks[index]!, heldUntilMs: this.#numbering.moment() }),
    };
  }

  #begin(): Pick<UpdateOperation, 'id' | 'beganMs' | 'endedMs'> {
    return { id: this.#numbering.nextId(), beganMs: this.#numbering.moment(), endedMs: Infinity };
  }
}
