import { compareVersions } from '@kv/hlc';

import { FileShrunkError } from '../files/read-fully.js';
import { unreadableReason, withFile } from '../files/with-file.js';
import { joinPath, logName, checkpointName } from '../format/file-names.js';
import type { Manifest } from '../format/manifest.js';
import { copiedEndBytesMax, zerosAheadBytes } from '../limits.js';
import { HashOrderCursor } from '../memory/index/hash-order-cursor.js';
import type { ReadableMemory } from '../memory/readable-memory.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import { readIntent, resolveIntent } from '../record/intent.js';
import { readRecord, readRecords, type RecordView } from '../record/record.js';
import { isStatusKey, statusKeyOf } from '../record/status-key.js';
import type { FileVisitor } from '../recovery/file-visitor.js';
import { FileWalk } from '../recovery/file-walk.js';
import { logEndOf } from '../recovery/find-log-end.js';
import { holdChain, keptChanging } from '../recovery/held-chain.js';
import { type LogEnd, unknownEnd } from '../recovery/log-end.js';
import { scratchMemory } from '../recovery/scratch-memory.js';
import type { InspectedIntent, InspectedRecord, InspectPorts, ReadingPorts } from './inspection.js';

const sliceBytes = 256 * 1024;

export function* liveRecords(memory: ReadableMemory): Generator<RecordView> {
  for (const cursor = new HashOrderCursor(memory); !cursor.done;) {
    const into = new Uint8Array(sliceBytes);
    const { bytes, views } = cursor.next(into);
    yield* readRecords(into.subarray(0, bytes));
    yield* views;
  }
}

/** Yields the records of the users' keys. An intent counts as committed only if this directory has a status that says so. */
export function* liveEntries(memory: SegmentedMemory): Generator<RecordView> {
  for (const record of liveRecords(memory)) {
    if (record.hasIntent) {
      yield resolveIntent(record, outcomeOf(record, memory) === 'committed' ? 'after' : 'before');
    } else if (!isStatus(record, memory)) yield record;
  }
}

export function* liveIntents(memory: SegmentedMemory): Generator<InspectedIntent> {
  for (const record of liveRecords(memory))
    if (record.hasIntent) yield { key: record.key, outcome: outcomeOf(record, memory) };
}

function outcomeOf(intent: RecordView, memory: SegmentedMemory): InspectedIntent['outcome'] {
  const { id } = readIntent(intent);
  const location = memory.find(statusKeyOf(id));
  if (location === 0) return 'unknown';
  const status = memory.viewAt(location);
  if (!status.tombstone) return 'committed';
  // Closing a status gives it the id as its version (protocol rule *Decide*). Another tombstone may have deleted a committed status.
  return compareVersions(status.version, id) === 0 ? 'aborted' : 'unknown';
}

/** An embedded store has no statuses, and may have keys of any length. */
function isStatus({ key }: RecordView, { retainTombstones }: Pick<Manifest, 'retainTombstones'>): boolean {
  return retainTombstones && isStatusKey(key);
}

/** Yields the records of one file after the other. All records of the current file are held in memory. */
export async function* loggedRecords(
  directory: string,
  { manifest }: { readonly manifest: Manifest | undefined },
  { fileSystem, timers }: InspectPorts,
): AsyncGenerator<InspectedRecord> {
  if (manifest === undefined) return;
  // Records that were yielded cannot be read again, so the files are copied at once if a writer may remove them.
  const copiedBytes = manifest.running === null ? zerosAheadBytes : copiedEndBytesMax;
  const chain = await holdChain({ fileSystem, directory }, copiedBytes);
  try {
    yield* recordsOfChain(directory, chain.manifest, { fileSystem: chain.fileSystem, timers });
  } catch (error) {
    throw error instanceof FileShrunkError ? keptChanging(directory) : error;
  } finally {
    await chain.release();
  }
}

export async function* recordsOfChain(
  directory: string,
  manifest: Manifest,
  ports: ReadingPorts,
): AsyncGenerator<InspectedRecord> {
  const { partitions, snapshot, logFirst, logLast } = manifest;
  // An intent shows its old entry here, because a later record has the new one if the transaction is committed.
  const recordsOf = async (name: string, logEnd: LogEnd): Promise<InspectedRecord[]> =>
    (await readRecordsOf({ directory, name }, { partitions, logEnd }, ports))
      .filter(({ record }) => !isStatus(record, manifest))
      .map((each) =>
        each.record.hasIntent ? { ...each, record: resolveIntent(each.record, 'before') } : each,
      );
  if (snapshot !== 0) yield* await recordsOf(checkpointName(snapshot), unknownEnd);
  for (let sequence = logFirst; sequence <= logLast; sequence += 1) {
    yield* await recordsOf(logName(sequence), await logEndOf({ ...ports, directory, manifest }, sequence));
  }
}

async function readRecordsOf(
  { directory, name }: { readonly directory: string; readonly name: string },
  { partitions, logEnd }: { readonly partitions: number; readonly logEnd: LogEnd },
  { fileSystem, timers }: ReadingPorts,
): Promise<InspectedRecord[]> {
  const found: InspectedRecord[] = [];
  let batch = 0;
  const walk = new FileWalk({ memory: scratchMemory(), timers });
  const visitor: FileVisitor = {
    header: () => true,
    batch: ({ sequence }) => {
      batch = sequence;
    },
    record: (segment, offset) => {
      found.push({ file: name, batch, record: readRecord(segment.bytes, offset) });
    },
    damage: () => undefined,
  };
  try {
    await withFile(fileSystem, joinPath(directory, name), (file, fileBytes) =>
      walk.walk(file, { fileBytes, partitions, logEnd }, visitor),
    );
  } catch (error) {
    if (unreadableReason(error) === undefined) throw error;
  } finally {
    await walk.finish();
  }
  return found;
}
