import { KvError } from '@kv/errors';

import { overloadedRetryMs, answerBytesMax, sessionMessageBytesMax } from '../limits.js';
import type { Timers } from '../ports.js';

interface Reader {
  readonly unsentBytes: number;
}

/**
 * Bounds the values that are copied into answers. The load shedder counts requests, but one small message can ask for the largest value
 * 30,000 times, and all of the answers would be made before the first one leaves.
 */
export class AnswerBudget {
  readonly #timers: Timers;
  /** The bytes that all sessions have taken in this turn of the event loop. Afterwards they count as unsent bytes of their streams. */
  #bytes = 0;
  readonly #behind = new Set<Reader>();

  constructor({ timers }: { readonly timers: Timers }) {
    this.#timers = timers;
  }

  /** @returns the error that the client gets instead of the value, or undefined if there is room */
  take(valueBytes: number, reader: Reader): KvError | undefined {
    // Only sessions that have fallen behind share the bound, so that they cannot keep values from the others.
    // A value of several messages' size puts any session behind.
    const isCounted = isBehind(reader) || valueBytes > 2 * sessionMessageBytesMax;
    const unsentBytes = isCounted ? this.#unsentBytesWith(reader) : 0;
    if (this.#bytes + unsentBytes >= answerBytesMax) return noRoom;
    if (this.#bytes === 0) this.#beginTurn(reader);
    this.#bytes += valueBytes;
    return undefined;
  }

  /** Sessions are forgotten only here, because the values of a turn reach their streams at its end. */
  #beginTurn(reader: Reader): void {
    for (const each of this.#behind) if (each !== reader && !isBehind(each)) this.#behind.delete(each);
    this.#timers.nextTurn(() => (this.#bytes = 0));
  }

  #unsentBytesWith(reader: Reader): number {
    // One frozen client must not use up the room of a session that reads its answers.
    const eachBytesMax = isBehind(reader) ? Infinity : answerBytesMax / 4;
    let bytes = 0;
    for (const each of this.#behind.add(reader)) {
      if (isBehind(each)) bytes += Math.min(each.unsentBytes, eachBytesMax);
    }
    return bytes;
  }
}

function isBehind({ unsentBytes }: Reader): boolean {
  return unsentBytes > sessionMessageBytesMax;
}

/** All refusals share one error. Thousands are refused together, and a stack trace for each would hold up the other clients. */
const noRoom = new KvError('overloaded', 'too many bytes of answers wait to be read', {
  retryAfterMs: overloadedRetryMs,
});
