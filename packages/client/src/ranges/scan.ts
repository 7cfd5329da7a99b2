import { KvError } from '@kv/errors';
import type { ScanEntry, ScanRequest, ScanResponse } from '@kv/proto';

import type { Contact } from '../discovery/member.js';
import type { CallRequest } from '../operations/call.js';
import type { CallOptions } from '../transport/transport.js';

/** Runs a call until it is answered, with the caller's signal and the time-out; throws once the client is closed. */
export type RunCall = <R>(call: CallRequest<R>) => Promise<R>;

interface OpenStream {
  readonly contact: Contact;
  readonly answers: AsyncIterator<ScanResponse>;
  readonly end: () => void;
}

/**
 * The entries of a scan. Each answer names the key behind which a later scan goes on; when a connection breaks, or a stream
 * ends without saying that it is complete, the next one begins there, so that no key comes twice. Each answer has the
 * time-out for itself: a whole scan may take hours.
 */
export async function* runScan(
  request: ScanRequest,
  runCall: RunCall,
): AsyncGenerator<ScanEntry, void, undefined> {
  let { after } = request;
  let left = request.limit === 0 ? Infinity : request.limit;
  let stream: OpenStream | undefined;

  const open = (contact: Contact): OpenStream => {
    const controller = new AbortController();
    const rest = { ...request, after, limit: left === Infinity ? 0 : left };
    const answers = contact.connection.scan(rest, { signal: controller.signal })[Symbol.asyncIterator]();
    return { contact, answers, end: () => controller.abort() };
  };

  /** Of the stream that is open; whatever it meets, the next attempt opens another one. */
  const nextAnswer = async (contact: Contact, { signal }: CallOptions): Promise<ScanResponse> => {
    const current = stream ?? open(contact);
    stream = undefined;
    signal.addEventListener('abort', current.end, { once: true });
    try {
      const answer = await answerOf(current);
      stream = current;
      return answer;
    } catch (error) {
      current.end();
      throw error;
    } finally {
      signal.removeEventListener('abort', current.end);
    }
  };

  try {
    for (;;) {
      const { entries, next } = await runCall({ send: nextAnswer, first: stream?.contact });
      for (const entry of entries) {
        yield entry;
        left -= 1;
        if (left === 0) return;
      }
      if (next.length === 0) return;
      if (next.equals(after))
        throw new KvError('internal', 'the scan does not advance: a node named the same key twice');
      after = Buffer.from(next);
    }
  } finally {
    stream?.end();
  }
}

async function answerOf({ answers, contact }: OpenStream): Promise<ScanResponse> {
  const result: IteratorResult<ScanResponse, unknown> = await answers.next();
  if (result.done !== true) return result.value;
  throw new KvError('unavailable', `${contact.endpoint}: the scan was cut short`);
}
