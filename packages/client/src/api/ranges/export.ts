import { KvError } from '@kv/errors';
import type { ExportRequest, ExportResponse } from '@kv/proto';

import type { Contact } from '../../nodes/health/member.js';
import { offered } from '../../operations/kinds/call.js';
import type { KeyValueEntry } from '../../operations/kinds/entry.js';
import type { CallOptions } from '../../transport/transport.js';
import type { RunCall } from './scan.js';

export interface ExportPage<Key, Value> {
  /** The moment of the export in Unix milliseconds, by the cluster's clock. */
  readonly momentMs: number;
  /** The list may be empty although more pages follow. */
  readonly entries: readonly KeyValueEntry<Key, Value>[];
}

/**
 * Yields the pages of an export. The call is retried until some node accepts it, and never afterwards, because another call would be of
 * another moment (protocol rule *Images*).
 */
export async function* runExport(
  request: ExportRequest,
  runCall: RunCall,
): AsyncGenerator<ExportResponse, void, undefined> {
  const stream = await runCall({ send: (contact, call) => open(request, contact, call) });
  try {
    for (let isLast = false; !isLast;) {
      const page = await runCall({ send: stream.next, first: stream.contact, isRetried: false });
      isLast = page.isLast;
      yield page;
    }
  } finally {
    stream.end();
  }
}

async function open(request: ExportRequest, contact: Contact, { signal }: CallOptions) {
  const controller = new AbortController();
  const end = (): void => controller.abort();
  signal.addEventListener('abort', end, { once: true });
  const answers = contact.connection.export?.(request, { signal: controller.signal })[Symbol.asyncIterator]();
  const next = async (): Promise<ExportResponse> => {
    const result: IteratorResult<ExportResponse, unknown> = await answers!.next();
    if (result.done === true) throw new KvError('unavailable', 'the export was cut short');
    return result.value;
  };
  await offered(answers && next(), 'snapshots');
  return { contact, next, end };
}
