import type { ErrorReply } from './reply.js';

/** A command that cannot be carried out. The connection goes on. */
export class CommandError extends Error {
  /** @param message begins with its code, such as `ERR` */
  constructor(message: string) {
    super(message);
    this.name = 'CommandError';
  }

  get reply(): ErrorReply {
    return { error: this.message };
  }
}

/** The gateway has no time for a command in this turn of the event loop. It ends a whole transaction, not one of its commands. */
export class BusyError extends CommandError {
  constructor() {
    super('TRYAGAIN the command was not carried out, because scripts or patterns keep the gateway busy');
  }
}

/** Bytes that are no command. Nobody can tell where the next command begins, so the connection ends. */
export class ProtocolError extends Error {
  constructor(cause: string) {
    super(`ERR Protocol error: ${cause}`);
    this.name = 'ProtocolError';
  }
}

/** The reply to a CommandError. Anything else is a defect, and is thrown again. */
export function replyTo(error: unknown): ErrorReply {
  if (error instanceof CommandError) return error.reply;
  throw error;
}

/** What a client sent, cut for an error message. */
export function quoted(word: Buffer): string {
  return word.toString('latin1', 0, 128);
}
