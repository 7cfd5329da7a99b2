import type { ErrorReply } from './reply.js';

/** Thrown when a command cannot be carried out. The client gets an error reply, and the connection stays open. */
export class CommandError extends Error {
  /** @param message begins with its code, such as `ERR` */
  constructor(message: string) {
    super(message);
    this.name = 'CommandError';
  }

  get reply(): ErrorReply {
    return errorReply(this.message);
  }
}

/** Returns the reply for an error that stems from the gateway, and marks it if it is a refusal. */
export function errorReply(error: string): ErrorReply {
  return /^(?:REFUSED|CORRUPT) /.test(error) ? { error, isRefusal: true } : { error };
}

/**
 * Refuses something that Redis would have done. The code is not `ERR`, because phpredis turns that into `false`, which a cache takes for a
 * miss and a rate limiter for a count of 0.
 */
export function refusal(cause: string): CommandError {
  return new CommandError(`REFUSED ${cause}`);
}

/** Thrown when this turn of the event loop has no time left for a command. It fails a whole transaction, not just one of its commands. */
export class BusyError extends CommandError {
  constructor() {
    super(
      'TRYAGAIN the command was not carried out, because scripts, patterns or large values keep the gateway busy',
    );
  }
}

/** Thrown when the input is not a valid command. The start of the next command cannot be found then, so the connection is closed. */
export class ProtocolError extends Error {
  constructor(cause: string) {
    super(`ERR Protocol error: ${cause}`);
    this.name = 'ProtocolError';
  }
}

/** Returns the reply for a CommandError. A BusyError is rethrown, since it fails a whole transaction, and so is any other error. */
export function replyTo(error: unknown): ErrorReply {
  if (error instanceof CommandError && !(error instanceof BusyError)) return error.reply;
  throw error;
}

/** Returns the start of a client's word, for quoting in an error message. */
export function quoted(word: Buffer): string {
  return word.toString('latin1', 0, 128);
}
