import { useEffect, useState } from 'preact/hooks';

import type { Failure, KeyPage, ListLine, ListRequest } from '../src/api.js';
import { isRefusal, noAnswer, send, sentenceOf, timeoutMs } from './request.ts';

export interface Listing {
  /** The latest page that arrived. It stays while the node is asked again. */
  readonly page?: KeyPage | undefined;
  /** `refused` means that a retry would not help, so none is made. */
  readonly state: 'loading' | 'live' | 'stale' | 'refused';
  readonly reason?: string | undefined;
}

const pauseMsFirst = 500;
const pauseMsMax = 5_000;
/** A live list sends a line every second, so a longer silence means that the connection is lost. */
const liveSilenceMsMax = 5_000;

/** One page of keys, kept live. Each new `request` object begins again. */
export function useListing(request: ListRequest): Listing {
  const [shown, setShown] = useState<Listing & { readonly request?: ListRequest }>({ state: 'loading' });
  const isHidden = useIsHidden();
  useEffect(() => {
    const update = (change: Partial<Listing>): void =>
      setShown((last) => ({
        ...(last.request === request ? last : { state: 'loading' }),
        ...change,
        request,
      }));
    update({ state: 'loading', reason: undefined });
    // A browser opens only six connections to a node, which the lists of hidden tabs would use up.
    if (isHidden) return undefined;
    const ended = new AbortController();
    void keepListing(request, update, ended.signal);
    return () => ended.abort();
  }, [request, isHidden]);
  return shown.request === request ? shown : { state: 'loading' };
}

function useIsHidden(): boolean {
  const [isHidden, setIsHidden] = useState(document.hidden);
  useEffect(() => {
    const look = (): void => setIsHidden(document.hidden);
    document.addEventListener('visibilitychange', look);
    return () => document.removeEventListener('visibilitychange', look);
  }, []);
  return isHidden;
}

async function keepListing(
  request: ListRequest,
  update: (change: Partial<Listing>) => void,
  ended: AbortSignal,
): Promise<void> {
  for (let pauseMs = pauseMsFirst; !ended.aborted; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    let reason = noAnswer;
    for await (const line of linesOf(request, ended)) {
      if (line.type === 'page') update({ page: line });
      else if (line.type === 'live') {
        update({ state: 'live', reason: undefined });
        pauseMs = pauseMsFirst;
      } else if (isRefusal(line)) {
        update({ page: undefined, state: 'refused', reason: sentenceOf(line) });
        return;
      } else reason = sentenceOf(line);
    }
    if (ended.aborted as boolean) return;
    update({ state: 'stale', reason });
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/**
 * Yields the lines of one answer, or a failure as the only line. The lines simply end if the connection
 * breaks or falls silent.
 */
async function* linesOf(request: ListRequest, ended: AbortSignal): AsyncGenerator<ListLine> {
  const over = new AbortController();
  const abort = (): void => over.abort();
  ended.addEventListener('abort', abort);
  let timer = setTimeout(abort, timeoutMs);
  try {
    const response = await send('list', request, over.signal);
    if (!response.ok) {
      yield { type: 'stale', ...((await response.json()) as Failure) };
      return;
    }
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let unfinished = '';
    for (let part = await reader.read(); !part.done && !ended.aborted; part = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(abort, liveSilenceMsMax);
      const lines = (unfinished + part.value).split('\n');
      unfinished = lines.pop()!;
      for (const line of lines) yield JSON.parse(line) as ListLine;
    }
  } catch {
    // The caller reports that the node does not answer.
  } finally {
    clearTimeout(timer);
    ended.removeEventListener('abort', abort);
    abort();
  }
}
