/**
 * Keeps a client's own writes of some keys back while an `update` or a `transaction` tries again. The next of those writes begins
 * sooner than a conflict is answered, so it would win every time.
 */
export interface WriteHold {
  /** Resolves when the writes in flight have ended. It is unset if there were none. */
  readonly ready: Promise<void> | undefined;
  /** The attempt was too slow, and the writes have gone on. The call then holds them no more. */
  readonly hasExpired: boolean;
  release(): void;
}
