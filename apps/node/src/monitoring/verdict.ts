/** Decides which copy of a key wins, by the rule that reads use, and explains why in words. */
import { physicalMs } from '@kv/hlc';
import { ExplainedReplica, type ExplainResponse } from '@kv/proto';
import { isAbove, newestRecord, promiseOf, quorumOf, type ReadAnswer } from '@kv/replication';
import { compareRecords, headOf, isExpired, type RecordHead, resolveIntent } from '@kv/storage';

export interface Copy {
  readonly member: number;
  readonly answer: ReadAnswer;
}

interface Circumstances {
  readonly idOf: (member: number) => string;
  readonly nowMs: number;
}

export function judgeCopies(
  copies: readonly Copy[],
  { idOf, nowMs }: Circumstances,
): Omit<ExplainResponse, 'partition'> {
  const shown = copies.flatMap(({ answer }) =>
    answer.kind === 'refused' || answer.kind === 'unreachable' ? [] : [headIn(answer)],
  );
  const winner = newestRecord(shown);
  const wins = (record: RecordHead): boolean => winner !== undefined && compareRecords(record, winner) === 0;
  const replicas = copies.map(({ member, answer }): ExplainedReplica => {
    const record = headIn(answer);
    if (record === undefined) {
      const state = answer.kind === 'refused' ? `refused: ${answer.code}` : answer.kind;
      return ExplainedReplica.create({ member: idOf(member), state });
    }
    // An intent is shown with the size and the expiry of the entry that it would write.
    const entry =
      answer.kind === 'found' && record.hasIntent ? resolveIntent(answer.record, 'after') : record;
    const { expiresAtMs } = entry;
    const version = answer.kind === 'found' ? answer.record.version : record.stamp;
    return {
      member: idOf(member),
      state: stateOf(record, nowMs),
      version,
      issuedBy: idOf(version.node >>> 16),
      valueBytes: valueBytesOf(entry),
      expiresAtMs,
      wins: wins(record),
    };
  });
  const [runnerUp] = shown
    .flatMap((record) => (record === undefined || wins(record) ? [] : [record]))
    .sort((a, b) => compareRecords(b, a));
  const holders = replicas.filter((replica) => replica.wins).length;
  const sentences: string[] = [];
  if (winner === undefined) {
    sentences.push('No replica that answered holds the key: it was never written, or its delete was purged.');
  } else {
    sentences.push(
      `The ${nouns[stateOf(winner, nowMs)]} on ${holders} of ${copies.length} replicas wins: ${reasonOf(winner, runnerUp)}.`,
    );
    if (winner.hasIntent)
      sentences.push(
        'A transaction has prepared this write and is not settled; the next read waits for it, or ends it.',
      );
    if (holders < shown.length) sentences.push('The copies will become equal by themselves.');
  }
  if (copies.some(({ answer }) => hasPromiseAbove(answer, winner)))
    sentences.push('An atomic operation on the key has begun and not ended; the next read settles it.');
  if (shown.length < quorumOf(copies.length))
    sentences.push('No majority answered, so a newer version may exist.');
  return { replicas, verdict: sentences.join(' ') };
}

function hasPromiseAbove(answer: ReadAnswer, winner: RecordHead | undefined): boolean {
  const promise = promiseOf(answer);
  return promise !== undefined && isAbove(promise, winner);
}

/** Only heads are compared, because fetching up to a megabyte from each owner would tell no more. */
function headIn(answer: ReadAnswer): RecordHead | undefined {
  if (answer.kind === 'found') return headOf(answer.record);
  return answer.kind === 'head' ? answer.head : undefined;
}

/** A head holds the length of its record's value at this place, as docs/internals/STORAGE-FORMAT.md shows. */
function valueBytesOf({ bytes }: RecordHead): number {
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(24, true);
}

const nouns = { value: 'value', tombstone: 'delete', expired: 'expired value', intent: 'intent' } as const;

function stateOf(record: RecordHead, nowMs: number): keyof typeof nouns {
  if (record.hasIntent) return 'intent';
  if (record.tombstone) return 'tombstone';
  return isExpired(record, nowMs) ? 'expired' : 'value';
}

function reasonOf({ stamp: version }: RecordHead, runnerUp: RecordHead | undefined): string {
  if (runnerUp === undefined) return 'no replica shows another version';
  const { timestamp, node } = runnerUp.stamp;
  const laterMs = physicalMs(version.timestamp) - physicalMs(timestamp);
  if (laterMs > 0) return `its timestamp is ${laterMs} ms later than the next`;
  if (version.timestamp > timestamp) return 'its timestamp is later within the same millisecond';
  return version.node === node
    ? 'the versions are equal, and its bytes are larger'
    : 'the timestamps are equal, and its issuer has the higher number';
}
