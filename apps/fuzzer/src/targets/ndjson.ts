import { deepEqual, notEqual } from 'node:assert/strict';
import { Readable } from 'node:stream';

import { hasCode } from '@kv/errors';

import { parseRecordLine, readImport, recordFields, UnreadableInputError } from '../internals.js';
import { cut, mutate, some } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { nowMs } from './records.js';

const lines = [
  { key: 'é}"', value: '{\\\n😀' },
  { keyBase64: '/w==', valueBase64: '/v8=', ttlMs: 60_000 },
  { key: 'k', value: '', expiresAtMs: nowMs + 1, batch: { a: [1] } },
  { key: 'k', tombstone: true },
];
const words = [
  '\ufeff',
  '\r\n',
  '\n',
  '\\ud800',
  '"',
  '\\',
  '{',
  '}',
  '[',
  'e99',
  '-',
  '.5',
  '"ttlMs":"1",',
  '"__proto__":{},',
  '"value":null,',
];

/** A line that the parser accepts must be exported as a line that means the same. */
export const ndjsonLine: Target = {
  cases: 70_000,
  run(random) {
    const bytes = mutate(Buffer.from(JSON.stringify(random.pick(lines))), random, words);
    const read = unlessRefused(
      () => parseRecordLine(bytes, nowMs),
      (error) =>
        hasCode(error, 'invalid-argument') || /^TypeError: \w+Ms: a number is needed/.test(String(error)),
    );
    if (read?.value === undefined) return read !== undefined;
    const exported = recordFields({ ...read, value: read.value });
    const again = parseRecordLine(Buffer.from(JSON.stringify(exported)), nowMs);
    deepEqual(recordFields({ ...again, value: again.value! }), exported);
    return true;
  },
};

/** The same records come out wherever the input is cut. */
export const ndjsonFile: Target = {
  cases: 20_000,
  async run(random) {
    const objects = some(random, () => JSON.stringify(random.pick(lines), undefined, random.pick([0, 0, 1])));
    const text =
      random.pick(['', '\ufeff']) +
      random.pick([objects.join('\n'), objects.join('\r\n'), `[${objects.join()}]`]);
    const bytes = mutate(Buffer.from(text, random.pick(['utf8', 'utf8', 'utf16le'] as const)), random, words);
    const whole = await split([bytes]);
    const pieces = await split(cut(bytes, random));
    // The decoder refuses a whole chunk of damaged UTF-16, so the cuts decide how many records come before the refusal.
    if (whole.problem?.includes('damaged') === true) notEqual(pieces.problem, undefined);
    else deepEqual(pieces, whole);
    return whole.problem === undefined;
  },
};

/** The reader parses a usual line itself unless a cut divides it, so lines are compared by what they mean. */
function meaningOf(bytes: Uint8Array | undefined): unknown {
  try {
    return bytes && fieldsOf(parseRecordLine(bytes, nowMs));
  } catch {
    return Buffer.from(bytes!);
  }
}

function fieldsOf({
  key,
  value,
  expiresAtMs,
  ignoredFields = [],
}: ReturnType<typeof parseRecordLine>): unknown {
  return [Buffer.from(key), value && Buffer.from(value), expiresAtMs, ignoredFields];
}

async function split(chunks: readonly Buffer[]): Promise<{ records: unknown[]; problem?: string }> {
  const records: unknown[] = [];
  try {
    for await (const group of readImport(Readable.from(chunks), { bytesMax: 80 }))
      for (const { number, isCut, bytes, record } of group)
        records.push({ number, isCut, meaning: record === undefined ? meaningOf(bytes) : fieldsOf(record) });
    return { records };
  } catch (error) {
    if (error instanceof UnreadableInputError) return { records, problem: error.message };
    throw error;
  }
}
