import { KvError } from '@kv/errors';
import type { ScanEntry, ScanRequest, ScanResponse } from '@kv/proto';

import type { Contact } from '../../nodes/health/member.js';
import type { CallRequest } from '../../operations/kinds/call.js';
import type { CallOptions } from '../../transport/transport.js';

/**
 * Runs a call with retries, under the caller's signal and time limit. Rejects once the client is closed. A call that is no longer wanted
 * when it ends publishes no event, because its caller never sees the answer or the error.
 */
export type RunCall = <R>(call: CallRequest<R>, isWanted?: () => boolean) => Promise<R>;

interface OpenStream {
  readonly contact: Contact;
  readonly answers: AsyncIterator<ScanResponse>;
  readonly end: () => void;
}

/**
 * Yields the entries of a scan. Each page names the key after which the scan continues. When a connection breaks, or a stream
 * ends early, the next stream begins there, so no key comes twice. The time limit applies to each page, since a whole scan may
 * take hours.
 */
export async function* runScan(
  request: ScanRequest,
  runCall: RunCall,
  isListed: (entry: ScanEntry) => boolean,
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

  /** Reads the next page of the open stream. After any failure the next attempt opens a new stream. */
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
      const { entries, next } = await runCall({
        send: nextAnswer,
        first: stream?.contact,
        probeKey: request.prefix,
        entriesOf: (page) => page.entries,
      });
      const listed = entries.filter(isListed);
      for (const entry of listed) {
        yield entry;
        left -= 1;
        if (left === 0) return;
      }
      if (next.length === 0) return;
      if (next.equals(after))
        throw new KvError('internal', 'the scan does not advance: a node named the same key twice');
      after = Buffer.from(next);
      // The node counts the entries that were left out towards its limit, so its stream would end too early.
      if (listed.length < entries.length && left < Infinity) {
        stream?.end();
        stream = undefined;
      }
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
