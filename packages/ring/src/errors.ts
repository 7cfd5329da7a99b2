/** An argument is invalid, and the message says what to do instead. A retry would fail the same way. */
export class InvalidArgumentError extends Error {
  override readonly name = 'InvalidArgumentError';
  readonly code = 'invalid-argument';
}
