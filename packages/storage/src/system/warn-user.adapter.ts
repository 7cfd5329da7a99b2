import type { Logger } from '../ports.js';

interface Warning {
  /** The `code` of the process warning, by which an application can filter it. */
  readonly code: string;
  readonly cause: Error;
}

/** Reports a danger to the data. Most applications give the store no logger, so those get a process warning. */
export function warnUser(logger: Logger | undefined, message: string, { code, cause }: Warning): void {
  if (logger === undefined) process.emitWarning(message, { code, detail: cause.message });
  else logger.warn({ err: cause }, message);
}
