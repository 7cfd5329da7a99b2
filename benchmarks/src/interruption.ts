const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Calls `stop` at a signal, and sets the exit code. The same signal once more ends this process at once.
 *
 * @returns a function that stops listening
 */
export function onInterruption(stop: () => void): () => void {
  const interrupt = (): void => {
    process.exitCode = 130;
    stop();
  };
  for (const signal of signals) process.once(signal, interrupt);
  return () => {
    for (const signal of signals) process.off(signal, interrupt);
  };
}
