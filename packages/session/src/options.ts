import { checkNames, nameOfType, namesOf } from '@kv/arguments';
import { KvError } from '@kv/errors';

export interface KvSessionStoreOptions {
  /** The key of a session is this prefix followed by its id. Default `session:`. */
  readonly prefix?: string | undefined;
  /**
   * How long a session is kept after its last request if its cookie has no expiry. `Infinity` keeps it for
   * ever. Default one day.
   */
  readonly ttlMs?: number | undefined;
  /**
   * Skips a touch that would extend the session by less than this, so a session can end that much before its
   * cookie does. No touch is skipped once half of the session's lifetime has passed. Default 0, which skips none.
   */
  readonly touchAfterMs?: number | undefined;
}

export interface ResolvedOptions {
  readonly prefix: string;
  readonly ttlMs: number;
  readonly touchAfterMs: number;
}

const optionNames = namesOf<KvSessionStoreOptions>({ prefix: true, ttlMs: true, touchAfterMs: true });
const dayMs = 86_400_000;

/**
 * Checks the options before the first request. express-session saves after it has sent the response, so a
 * wrong lifetime would lose every login unnoticed.
 */
export function resolveOptions(options: KvSessionStoreOptions): ResolvedOptions {
  const { prefix = 'session:', ttlMs = dayMs, touchAfterMs = 0 } = checkNames(options, optionNames);
  checkMilliseconds('ttlMs', ttlMs, {
    isValid: ttlMs > 0,
    advice: 'write 86_400_000 for a day, or Infinity for sessions that never expire',
  });
  checkMilliseconds('touchAfterMs', touchAfterMs, {
    isValid: Number.isFinite(touchAfterMs) && touchAfterMs >= 0,
    advice: 'write 60_000 for a minute, or 0 to skip no touch',
  });
  return { prefix, ttlMs, touchAfterMs };
}

function checkMilliseconds(
  name: string,
  value: unknown,
  { isValid, advice }: { readonly isValid: boolean; readonly advice: string },
): void {
  if (typeof value !== 'number') {
    throw new TypeError(`${name}: a number of milliseconds is needed, not ${nameOfType(value)}; ${advice}`);
  }
  if (!isValid) throw new KvError('invalid-argument', `${name}: ${value} is not allowed; ${advice}`);
}
