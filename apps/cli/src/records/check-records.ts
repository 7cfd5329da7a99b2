import { isLockEntry } from '@kv/client';

import type { OfflineContext } from '../command.js';
import { messageOf } from '../errors.js';
import type { RecordLine } from '../record-line.js';
import { parseRecords } from './parse-records.js';
import { type PassOptions, withPass } from './pass.js';
import { isExcluded } from './prefix.js';
import type { SizeSample } from './size-sample.js';
import type { Source } from './source.js';

export interface CheckCounts {
  /** Records that an import would store or delete. */
  valid: number;
  /** Records that an import would skip, because they have expired. */
  expired: number;
  /** Records that an import would skip, because they are locks. */
  locks: number;
  /** Lines that are not a record, or whose key or value is outside the limits. */
  invalid: number;
  /** Records whose key does not begin with the prefix. */
  excluded: number;
}

/** Returns the count that a record belongs to. */
export function kindOf(
  record: RecordLine,
  nowMs: number,
  prefix?: Uint8Array,
): Exclude<keyof CheckCounts, 'invalid'> {
  if (isExcluded(record.key, prefix)) return 'excluded';
  if (record.expiresAtMs !== undefined && record.expiresAtMs <= nowMs) return 'expired';
  return isLockEntry(record) ? 'locks' : 'valid';
}

export function linesChecked({ valid, expired, locks, invalid, excluded }: CheckCounts): number {
  return valid + expired + locks + invalid + excluded;
}

/**
 * Reads the whole input, writes nothing, and reports each invalid line. It updates `counts` and `sizes` as it
 * goes.
 *
 * @returns whether the marks of an export prove that the input is complete
 * @throws UnreadableInputError if the input is cut short, is damaged, or is not a list of records
 */
export function checkRecords(
  source: Source,
  counts: CheckCounts,
  context: OfflineContext<PassOptions> & { readonly prefix: Uint8Array | undefined },
  sizes?: SizeSample,
): Promise<boolean> {
  const { io, options, signal, prefix } = context;
  const state = (done: number) => ({ done, total: source.bytes, text: `${linesChecked(counts)} lines` });
  return withPass(context, { ...source, phase: 'checking', state }, (text, report) =>
    parseRecords(text, {
      nowMs: io.nowMs,
      signal,
      allowsIncomplete: options.allowIncomplete === true,
      warn: report,
      onRecord(record) {
        const kind = kindOf(record, io.nowMs(), prefix);
        counts[kind] += 1;
        if (kind === 'valid') sizes?.set(record);
      },
      async onInvalid(error, { number }) {
        counts.invalid += 1;
        await report(`line ${number}: invalid: ${messageOf(error)}`);
      },
    }),
  );
}
