/** A call with one request and any number of answers, which are read as they are asked for. */
import type { ClientHttp2Session } from 'node:http2';

import { KvError } from '@kv/errors';
import { type CallFailure, kvErrorFromFailure } from '@kv/proto';

import type { Connection } from './connection.adapter.js';
import { MessageStream, type MessageStreamOptions } from './message-stream.adapter.js';
import { countsResetsHeader } from './reset-budget.js';
import { cancelledStatus } from './status.js';

export interface CallOptions extends MessageStreamOptions {
  /** With its prefix, as `encodeFramed` makes it. */
  readonly request: Buffer;
  /** Ends the call. */
  readonly signal: AbortSignal;
}

/** Ends with a KvError unless the peer ends it well. Whoever stops reading ends the call. */
export async function* call(
  connection: Connection,
  session: ClientHttp2Session,
  { request, signal, ...options }: CallOptions,
): AsyncGenerator<Buffer, void, undefined> {
  const messages: Buffer[] = [];
  let end: CallFailure | undefined;
  let wake = (): void => undefined;
  const headers = { ...options.headers, ...connection.headersFor(session), [countsResetsHeader]: '1' };
  const stream = new MessageStream(
    session,
    { ...options, headers },
    {
      onMessage(message) {
        messages.push(message);
        stream.pause();
        wake();
      },
      onDrain: () => undefined,
      onEnd(how) {
        end = how;
        wake();
      },
    },
  );
  const giveUp = (): void => {
    if (end !== undefined) return;
    stream.close({ status: cancelledStatus, details: 'the call was given up' });
    connection.noteReset(session);
  };
  signal.addEventListener('abort', giveUp, { once: true });
  try {
    if (signal.aborted) giveUp();
    else stream.finish(request);
    for (;;) {
      const message = messages.shift();
      if (message !== undefined) yield message;
      else if (end === undefined)
        await new Promise<void>((resolve) => {
          wake = resolve;
          stream.resume();
        });
      else if (end.status === 0) return;
      else if (stream.wasRefused) throw new KvError('unavailable', end.details, { outcome: 'not-applied' });
      else throw kvErrorFromFailure(end);
    }
  } finally {
    signal.removeEventListener('abort', giveUp);
    giveUp();
  }
}
