import { fileErrorCode } from '../files/file-errors.js';
import { unreadableReason, withFile } from '../files/with-file.js';
import { dataFileOf, joinPath, kernelLockPrefix, manifestName } from '../format/file-names.js';
import { inChain, type Manifest } from '../format/manifest.js';
import type { RecoverySegment } from '../memory/record-memory.js';
import { flagsOffset, promiseFlag, tombstoneFlag } from '../record/record-layout.js';
import { FileWalk } from '../recovery/file-walk.js';
import { logEndOf } from '../recovery/find-log-end.js';
import { type LogEnd, unknownEnd } from '../recovery/log-end.js';
import { scratchMemory } from '../recovery/scratch-memory.js';
import type { FileContent, FileInspection, FileRole, ReadingPorts } from './inspection.js';

/** Looks into every file of the directory. */
export async function inspectFiles(
  directory: string,
  { names, manifest }: { readonly names: readonly string[]; readonly manifest: Manifest | undefined },
  ports: ReadingPorts,
): Promise<FileInspection[]> {
  const files: FileInspection[] = [];
  for (const name of names) {
    // A kernel lock has no content. On Linux it is a socket, and Windows lets nobody open it while it is held.
    if (name.startsWith(kernelLockPrefix)) continue;
    const role = roleOf(name, manifest);
    const file = role === 'log' ? dataFileOf(name) : undefined;
    const logEnd =
      manifest === undefined || file?.kind !== 'log'
        ? unknownEnd
        : await logEndOf({ ...ports, directory, manifest }, file.sequence);
    const found = await inspectFile(
      joinPath(directory, name),
      { role, partitions: manifest?.partitions ?? 1, logEnd },
      ports,
    );
    if (found !== undefined) files.push({ name, role, ...found });
  }
  const place = ({ role }: FileInspection): number => order.indexOf(role);
  return files.sort((a, b) => place(a) - place(b) || (a.name < b.name ? -1 : 1));
}

const order: readonly FileRole[] = [
  'manifest',
  'snapshot',
  'log',
  'not counted',
  'temporary',
  'set aside',
  'lock',
  'unknown',
];

function roleOf(name: string, manifest: Manifest | undefined): FileRole {
  if (name === manifestName) return 'manifest';
  if (name === 'LOCK' || name.startsWith('LOCK.')) return 'lock';
  if (/^(damaged|ignored)-/.test(name)) return 'set aside';
  const file = dataFileOf(name);
  if (file === undefined) return 'unknown';
  if (file.kind === 'temporary') return 'temporary';
  const counts =
    manifest !== undefined &&
    inChain(manifest, name) &&
    (file.kind === 'snapshot' || file.sequence <= manifest.logLast);
  return counts ? file.kind : 'not counted';
}

/** @returns undefined if the file has vanished or is a directory */
async function inspectFile(
  path: string,
  {
    role,
    partitions,
    logEnd,
  }: { readonly role: FileRole; readonly partitions: number; readonly logEnd: LogEnd },
  { fileSystem, timers }: ReadingPorts,
): Promise<Pick<FileInspection, 'bytes' | 'content'> | undefined> {
  try {
    return await withFile(fileSystem, path, async (file, fileBytes) => {
      if (role !== 'snapshot' && role !== 'log' && role !== 'not counted') {
        return { bytes: fileBytes, content: undefined };
      }
      const look = new Look();
      const walk = new FileWalk({ memory: scratchMemory(), timers });
      const { wholeBytes, end } = await walk.walk(file, { fileBytes, partitions, logEnd }, look);
      await walk.finish();
      if (end.kind === 'other-format') return { bytes: fileBytes, content: undefined };
      if (end.kind === 'damaged') look.reasons.push(end.reason);
      const cutBytes = end.kind === 'complete' ? 0 : fileBytes - wholeBytes;
      return { bytes: fileBytes, content: look.content(cutBytes, end.kind) };
    });
  } catch (error) {
    const code = fileErrorCode(error);
    if (code === 'ENOENT' || code === 'EISDIR') return undefined;
    const reason = unreadableReason(error);
    if (reason === undefined) throw error;
    return { bytes: 0, content: { ...new Look().content(0, 'damaged'), damage: [reason] } };
  }
}

/** Counts the batches, records and damage that a walk finds. */
class Look {
  readonly reasons: string[] = [];
  #batches = 0;
  #first = 0;
  #last = 0;
  #records = 0;
  #tombstones = 0;
  #promises = 0;
  #bytes = 0;

  header(): boolean {
    return true;
  }

  batch({ sequence }: { readonly sequence: number }): void {
    this.#batches += 1;
    if (this.#first === 0) this.#first = sequence;
    this.#last = sequence;
  }

  record(segment: RecoverySegment, offset: number, length: number): void {
    this.#records += 1;
    this.#bytes += length;
    const flags = segment.bytes[offset + flagsOffset]!;
    if ((flags & tombstoneFlag) !== 0) this.#tombstones += 1;
    if ((flags & promiseFlag) !== 0) this.#promises += 1;
  }

  damage({ reason }: { readonly reason: string }): void {
    this.reasons.push(reason);
  }

  content(cutBytes: number, end: FileContent['end']): FileContent {
    return {
      batches: this.#batches,
      firstBatch: this.#first,
      lastBatch: this.#last,
      records: this.#records,
      tombstones: this.#tombstones,
      promises: this.#promises,
      recordBytes: this.#bytes,
      end,
      cutBytes,
      damage: this.reasons,
    };
  }
}
