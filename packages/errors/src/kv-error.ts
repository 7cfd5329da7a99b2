import type { ErrorCode, ErrorReason } from './error-code.js';
import { escapeControls } from './escape-controls.js';

/**
 * What happened to a write that failed. `not-applied` guarantees that none of its attempts took effect. With
 * `unknown` it may take effect now, later or never.
 */
export type Outcome = 'not-applied' | 'unknown';

export interface KvErrorFacts {
  readonly reason?: ErrorReason | undefined;
  /** What happened to the failed write. It is absent if the error does not concern a write. */
  readonly outcome?: Outcome | undefined;
  /** The number of replicas that the consistency level requires. */
  readonly required?: number | undefined;
  /** The number of replicas that acknowledged. */
  readonly received?: number | undefined;
  /** The caller should wait at least this many milliseconds before it retries. */
  readonly retryAfterMs?: number | undefined;
  /** The check or write of a commit that has failed, as in `writes[3]`. */
  readonly place?: string | undefined;
  readonly cause?: unknown;
}

/** The one error class of the project. Recognise it by `code` (see `isKvError`), not by `instanceof`. */
export class KvError extends Error {
  readonly code: ErrorCode;
  readonly outcome: Outcome | undefined;
  readonly required: number | undefined;
  readonly received: number | undefined;
  readonly retryAfterMs: number | undefined;
  /** Names the cause where the code has several that programs must tell apart. Most errors have none. */
  declare readonly reason?: ErrorReason | undefined;
  /** The check or write of a commit that has failed, as in `writes[3]`. */
  declare readonly place?: string | undefined;
  /** The method of the client that failed, such as `get`. */
  declare readonly operation?: string;
  /** The key that has failed, as the caller gave it. A key can be a secret, so this field is not enumerable, and no message quotes it. */
  declare readonly key?: unknown;
  /**
   * The prefix of the namespace that `key` belongs to, or on which the call was made. A prefix can hold a
   * secret, so loggers do not see this field unless you pass it to them: it is not enumerable. It is empty
   * without a namespace.
   */
  declare readonly prefix?: string;
  /**
   * If keys of `getMany`, `putMany` or `deleteMany` have failed, this has the result or the `KvError` of each key, in their order. It is
   * not enumerable.
   */
  declare readonly results?: readonly unknown[];

  static {
    // With this default, `error.prefix + error.key` is the stored key outside namespaces too.
    Object.defineProperty(this.prototype, 'prefix', { value: '', writable: true, configurable: true });
  }

  /**
   * @param message a sentence for a person: what is wrong, and what to do about it. It may quote names, files and other
   *   nodes, so its control characters are escaped. Words that state another outcome than that of `facts` are corrected.
   */
  constructor(code: ErrorCode, message: string, facts: KvErrorFacts = {}) {
    super(
      escapeControls(agreeingWith(facts.outcome, message)),
      facts.cause === undefined ? undefined : { cause: facts.cause },
    );
    this.name = 'KvError';
    this.code = code;
    this.outcome = facts.outcome;
    this.required = facts.required;
    this.received = facts.received;
    this.retryAfterMs = facts.retryAfterMs;
    if (facts.reason !== undefined) this.reason = facts.reason;
    if (facts.place !== undefined) this.place = facts.place;
  }
}

/** Returns the facts of an error, for a new error that restates it. */
export function factsOf(error: KvError): KvErrorFacts {
  const { reason, outcome, required, received, retryAfterMs, place, cause } = error;
  return { reason, outcome, required, received, retryAfterMs, place, cause };
}

/** The words with which nodes of every release state an outcome in a message. */
const outcomeClauses = /(?:; nothing was written|; whether it takes effect is unknown)+/g;

const clauseOf: Readonly<Record<Outcome, string>> = {
  'not-applied': '; nothing was written',
  unknown: '; whether it takes effect is unknown',
};

/**
 * A message is often taken over from the error of one attempt or step, while the outcome is that of the whole operation. Without this
 * correction, a put could end `unknown` and say that nothing was written.
 */
function agreeingWith(outcome: Outcome | undefined, message: string): string {
  const text = outcome === 'unknown' ? message.replace(' before anything was sent', '') : message;
  return text.replace(outcomeClauses, outcome === undefined ? '' : clauseOf[outcome]);
}
