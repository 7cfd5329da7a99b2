import { isDiskFull } from '../files/file-errors.js';
import type { FileSystem, WritableFile } from '../ports.js';
import type { DiskReserve } from './disk-reserve.js';

/**
 * Wraps a file system so that it spends the reserve and retries when the disk is full. It is for locks, and
 * for files that count only once they are complete.
 *
 * @param keptBytes the part of the reserve that is left for others
 */
export function drawingOnReserve(
  fileSystem: FileSystem,
  reserve: DiskReserve | undefined,
  keptBytes = 0,
): FileSystem {
  if (reserve === undefined) return fileSystem;
  const spendsOn = async (error: unknown): Promise<boolean> =>
    isDiskFull(error) && (await reserve.spend(keptBytes));

  async function repeated<Result>(operation: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await operation();
      } catch (error) {
        if (!(await spendsOn(error))) throw error;
      }
    }
  }

  const drawing = (file: WritableFile): WritableFile => ({
    syncsWrites: file.syncsWrites,
    write: (bytes, position) => repeated(() => file.write(bytes, position)),
    writev: (parts, position) => repeated(() => file.writev(parts, position)),
    writevAtOnce: () => undefined,
    // A second sync would report success for dropped pages. The caller's next file finds the room.
    sync: () =>
      file.sync().catch(async (error: unknown) => {
        await spendsOn(error);
        throw error;
      }),
    close: () => file.close(),
  });

  return {
    makeDirectory: (directory) => fileSystem.makeDirectory(directory),
    list: (directory) => fileSystem.list(directory),
    openForRead: (path) => fileSystem.openForRead(path),
    create: async (path, options) => drawing(await repeated(() => fileSystem.create(path, options))),
    rename: (from, to) => repeated(() => fileSystem.rename(from, to)),
    remove: (path) => fileSystem.remove(path),
    syncDirectory: (directory) => fileSystem.syncDirectory(directory),
    lock: (directory, checkNames) => repeated(() => fileSystem.lock(directory, checkNames)),
    pinDirectory: fileSystem.pinDirectory?.bind(fileSystem),
    stampOf: fileSystem.stampOf?.bind(fileSystem),
  };
}
