import type { ClientHttp2Session } from 'node:http2';

import { kvErrorFromFailure } from '@kv/proto';

import { MessageStream } from './message-stream.adapter.js';

/** Returns whether the peer refuses an unauthenticated call of this method. The call carries no message. It never rejects. */
export function refusesStrangers(session: ClientHttp2Session, path: string): Promise<boolean> {
  return new Promise<boolean>((resolve) => {
    const stream = new MessageStream(
      session,
      { path, messageBytesMax: 0 },
      {
        onMessage: () => undefined,
        onDrain: () => undefined,
        onEnd(end) {
          const code = end.status === 0 ? undefined : kvErrorFromFailure(end).code;
          resolve(code === 'unauthenticated' || code === 'permission-denied');
        },
      },
    );
    stream.finish();
  }).catch(() => false);
}
