import type { FileSystemShape } from '@kv/testing';

/** Reports a failed write or sync before its caller learns of it. */
export function reportFailures(inner: FileSystemShape, onFailed: () => void): FileSystemShape {
  async function reported<Result>(task: () => Promise<Result>): Promise<Result> {
    try {
      return await task();
    } catch (error) {
      onFailed();
      throw error;
    }
  }
  return {
    ...inner,
    syncDirectory: (path) => reported(() => inner.syncDirectory(path)),
    async create(path) {
      const file = await inner.create(path);
      return {
        write: (bytes, position) => reported(() => file.write(bytes, position)),
        writev: (parts, position) => reported(() => file.writev(parts, position)),
        writevAtOnce(parts, position) {
          try {
            return file.writevAtOnce(parts, position);
          } catch (error) {
            onFailed();
            throw error;
          }
        },
        sync: () => reported(() => file.sync()),
        close: () => file.close(),
      };
    },
  };
}
