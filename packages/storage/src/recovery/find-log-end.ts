import { undefinedIfUnreadable, withFile } from '../files/with-file.js';
import { joinPath, logName } from '../format/file-names.js';
import type { Manifest } from '../format/manifest.js';
import type { FileSystem, ReadableFile, Timers } from '../ports.js';
import { type LogEnd, syncedWhole, unknownEnd, unreadBatches } from './log-end.js';
import { headerOf, searchLogEnd } from './search-log-end.js';

export interface LogEndTask {
  readonly fileSystem: Pick<FileSystem, 'openForRead'>;
  readonly timers: Pick<Timers, 'nextTurn'>;
  readonly directory: string;
  readonly manifest: Manifest;
}

/**
 * Finds the end of a log that the manifest names. The next log records it, and for the newest log the
 * manifest does if the run closed cleanly. After a crash the file has to be searched.
 */
export async function logEndOf(task: LogEndTask, sequence: number): Promise<LogEnd> {
  const { fileSystem, timers, directory, manifest } = task;
  const { logLast, closed, running, partitions } = manifest;
  const reading = <Result>(
    of: number,
    read: (file: ReadableFile, fileBytes: number) => Promise<Result>,
  ): Promise<Result | undefined> =>
    withFile(fileSystem, joinPath(directory, logName(of)), read).catch(undefinedIfUnreadable);
  const search = async (): Promise<LogEnd> =>
    (await reading(sequence, (file, fileBytes) => searchLogEnd(file, { fileBytes, partitions, timers }))) ??
    unknownEnd;
  if (sequence < logLast) {
    const next = await reading(sequence + 1, headerOf);
    if (next === undefined) return syncedWhole;
    if (next.firstBatch - next.continuesAfter > unreadBatches) return search();
    // Later batches were or will be written again, so nothing depends on them, but they may be read.
    return { lastBatch: Infinity, syncedThrough: next.continuesAfter, isRestRepeated: true };
  }
  if (closed?.log === sequence) return { lastBatch: closed.lastBatch, syncedThrough: closed.lastBatch };
  // The log was closed by a version that did not record its end.
  return running === null ? syncedWhole : search();
}
