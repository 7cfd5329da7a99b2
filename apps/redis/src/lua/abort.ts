/** Ends a script from outside. It passes through the interpreter as an exception of JavaScript, so `pcall` cannot catch it. */
export class Abort extends Error {
  override readonly name = 'Abort';
}

/** Returns why a script had to be aborted, or `undefined` if the exception is a bug in the gateway. */
export function abortReason(thrown: unknown): string | undefined {
  if (thrown instanceof Abort) return thrown.message;
  // The engine's own errors are recognised by name, because their classes differ between realms.
  const { name, message } = Object(thrown) as Partial<Error>;
  if (name === 'RangeError' && message?.includes('call stack')) return 'it nested calls too deeply';
  if (name === 'RuntimeError') return `the interpreter failed (${String(message)})`;
  return undefined;
}
