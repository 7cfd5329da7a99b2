/** Applies the rule *Epochs* to pages: a page that failed while the view changed is requested again in the new view. */
import type { CheckedRange, CheckedScan } from '../check-request.js';
import type { Context } from '../context.js';
import type { CallOptions, ScanPage } from '../requests.js';
import { type RangeSlice, readRange } from './range.js';
import { runScan } from './scan.js';

export async function rangeAcrossEpochs(
  newest: () => Context,
  range: CheckedRange,
  options: CallOptions,
): Promise<RangeSlice> {
  const left = timeLeft(newest(), options);
  for (;;) {
    const context = newest();
    try {
      return await readRange(context, range, left());
    } catch (error) {
      if (context === newest()) throw error;
    }
  }
}

export async function* scanAcrossEpochs(
  newest: () => Context,
  scan: CheckedScan,
  options: CallOptions,
): AsyncGenerator<ScanPage, void, undefined> {
  const left = timeLeft(newest(), options);
  let { after, limit } = scan;
  for (;;) {
    const context = newest();
    try {
      for await (const page of runScan(context, { ...scan, after, limit }, left())) {
        after = page.next ?? after;
        limit -= page.entries.length;
        yield page;
      }
      return;
    } catch (error) {
      if (context === newest()) throw error;
    }
  }
}

function timeLeft({ clock }: Context, options: CallOptions): () => CallOptions {
  const endsAtMs = clock.monotonicMs() + (options.timeoutMs ?? Infinity);
  return () => ({ ...options, timeoutMs: endsAtMs - clock.monotonicMs() });
}
