/**
 * The console's list of keys: one page, streamed as lines of JSON and kept live by a watch. It calls `range` and `watch` as gRPC does,
 * so the same rights and limits apply. The page is read before the watch begins, so it shows even where no watch is available.
 */
import { startsWith } from '@kv/access';
import type { KeyPage, ListLine } from '@kv/console';
import { KvError } from '@kv/errors';
import { RangeRequest, WatchRequest } from '@kv/proto';
import { boundsOfPrefix, keyBytesMax } from '@kv/replication';

import { consoleLiveListsMax, httpRequestMs } from '../limits.js';
import { timeoutMetadataKey } from '../messages/call-options.js';
import { asBuffer } from '../messages/wire-bytes.js';
import type { Logger } from '../ports.js';
import { toldError } from '../server/told-error.js';
import type { CallContext, KvService } from '../transport.js';
import { afterIn, fieldsOf, prefixIn } from './fields.js';
import { type Route, unmetered } from './http.js';
import { ListedPage } from './listed-page.js';

interface Listing {
  readonly prefix: Buffer;
  /** The first key that the page may show. */
  readonly from: Buffer;
  readonly context: CallContext;
}

type Kv = Pick<KvService, 'range' | 'watch'>;

export function listRoute(kv: Kv, logger: Logger): Route {
  let liveLists = 0;

  async function* lines(first: KeyPage, listing: Listing, path: string): AsyncGenerator<ListLine> {
    yield { type: 'page', ...first };
    liveLists += 1;
    try {
      if (liveLists > consoleLiveListsMax)
        throw new KvError(
          'overloaded',
          `this node keeps ${consoleLiveListsMax} lists live, which is its limit`,
        );
      yield* follow(kv, listing, first);
    } catch (error) {
      if (listing.context.signal.aborted) return;
      const { code, message } = toldError(error, { path, logger });
      yield { type: 'stale', code, message };
    } finally {
      liveLists -= 1;
    }
  }

  return {
    method: 'POST',
    action: 'range',
    answer: async (request, context) => {
      const listing = listingOf(await request.body(), context);
      const first = await pageOf(kv, listing).fill();
      return {
        status: 200,
        // The second header keeps nginx from holding lines back.
        headers: { 'content-type': 'application/x-ndjson', 'x-accel-buffering': 'no' },
        body: asText(lines(first, listing, request.path)),
      };
    },
  };
}

/** Sends the page at the first change after a mark, and at the next mark: at most twice a second, however hot its keys are. */
async function* follow(kv: Kv, listing: Listing, first: KeyPage): AsyncGenerator<ListLine> {
  // The first mark fills a new page, because keys may have changed before the watch began.
  const page = pageOf(kv, listing);
  const request = WatchRequest.create({ prefix: listing.prefix });
  let sent = JSON.stringify(first);
  let sendsAtOnce = false;
  for await (const changes of kv.watch(request, listing.context, { onlyChangesOf: page.wants })) {
    page.apply(changes);
    const isMark = changes.syncedAtMs !== 0;
    if (!isMark && !sendsAtOnce) continue;
    const current = await page.fill();
    const text = JSON.stringify(current);
    if (text !== sent) yield { type: 'page', ...current };
    if (isMark) yield { type: 'live' };
    sent = text;
    sendsAtOnce = isMark;
  }
}

function listingOf(body: Buffer, context: CallContext): Listing {
  const fields = fieldsOf(body);
  const prefix = prefixIn(fields);
  const after = afterIn(fields);
  if (prefix.length > keyBytesMax)
    throw new KvError(
      'invalid-argument',
      `the prefix has ${prefix.length} bytes, the limit is ${keyBytesMax}`,
    );
  if (after.length === 0) return { prefix, from: prefix, context };
  if (!startsWith(after, prefix) || after.length > keyBytesMax)
    throw new KvError('invalid-argument', 'after: expected a key that begins with the prefix');
  return { prefix, from: Buffer.concat([after, Buffer.of(0)]), context };
}

function pageOf(kv: Kv, { prefix, from, context }: Listing): ListedPage {
  const before = asBuffer(boundsOfPrefix(prefix).before);
  // A range that waits for the sort must say so before the request's connection is closed.
  const metadata = new Map([[timeoutMetadataKey, String(httpRequestMs - 1_000)]]);
  return new ListedPage(from, (part) =>
    kv.range(RangeRequest.create({ ...part, before }), { ...unmetered(context), metadata }),
  );
}

async function* asText(lines: AsyncIterable<ListLine>): AsyncGenerator<string> {
  for await (const line of lines) yield `${JSON.stringify(line)}\n`;
}
