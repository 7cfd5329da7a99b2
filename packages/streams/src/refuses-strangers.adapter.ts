import type { ClientHttp2Session } from 'node:http2';

import { kvErrorFromFailure } from '@kv/proto';

import { MessageStream } from './message-stream.adapter.js';

/** Whether the peer refuses a call of this method that shows no proof. The call carries no message. Never rejects. */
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
