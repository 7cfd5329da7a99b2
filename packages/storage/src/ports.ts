/**
 * The ports that the engine needs from its surroundings. They are structural, so a fake need
 * not import this package.
 */

import type { Timers } from '@kv/arguments';

export interface Clock {
  /** Returns Unix milliseconds. The time may jump. */
  nowMs(): number;
  /** Returns the milliseconds since an arbitrary start. The result never decreases. */
  monotonicMs(): number;
}

export type { Timers };

export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/**
 * The few file operations that a log needs. Paths are joined with `/`. Every method rejects with an `Error`
 * that has the operating system's `code` (`ENOENT`, `EEXIST`, `ENOSPC`, `EACCES`, `EIO` …). An operation that a
 * transient error has blocked rejects with the KvError `unavailable` instead: see `retryingFileSystem`.
 *
 * What a crash of the machine may lose: bytes written since the file's last `sync`, and names created, renamed or
 * removed since the directory's last `syncDirectory`.
 */
export interface FileSystem {
  /** Creates the directory and its parents, durably; one that exists already is fine. */
  makeDirectory(directory: string): Promise<void>;
  /** Names in the directory, in no particular order. */
  list(directory: string): Promise<string[]>;
  /** Opens an existing file for reading. */
  openForRead(path: string): Promise<ReadableFile>;
  /**
   * Creates a file for writing, or truncates an existing one. `syncsWrites` asks for writes that need no
   * `sync`; the file's `syncsWrites` says whether that was granted. Such a file is a log: it is written by `writev` from front
   * to back, and may be followed by zeros.
   */
  create(path: string, options?: { readonly syncsWrites?: boolean | undefined }): Promise<WritableFile>;
  /** Renames a file atomically, and replaces any file of the new name. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes the directory's names durable. */
  syncDirectory(directory: string): Promise<void>;
  /**
   * Takes the directory for this process, or rejects with an error of code `KV_LOCKED` (or a KvError `unavailable`) whose
   * message names the directory and the process that has it. A lock whose owner died is taken over. `lockTimeoutMs` waits
   * only after a KvError with the reason `directory-locked`, or after `KV_LOCKED`.
   *
   * A lock that changes files first passes the directory's names to `checkNames`, which throws to leave it untouched.
   */
  lock(
    directory: string,
    checkNames?: (names: readonly string[]) => Promise<void> | void,
  ): Promise<DirectoryLock>;
  /**
   * Remembers which directory the path leads to now. Without this method a store cannot notice that its directory
   * was moved or replaced.
   */
  pinDirectory?: ((directory: string) => Promise<PinnedDirectory>) | undefined;
  /**
   * Returns a path of the directory that depends neither on the working directory nor on symbolic links. A store that
   * pins its directory uses that path from then on.
   */
  realPath?: ((directory: string) => Promise<string>) | undefined;
  /**
   * Returns a text that changes when the file is written or replaced, but not when it is renamed, or undefined if the
   * file is missing. Without this method and `pinDirectory`, a store cannot notice that its manifest was replaced.
   */
  stampOf?: ((path: string) => Promise<string | undefined>) | undefined;
}

export interface PinnedDirectory {
  /** @param path defaults to the path that was pinned */
  state(path?: string): Promise<DirectoryState>;
  /** Returns true only if the system confirms that the directory was deleted, and the path does not lead to another file system. */
  isDeleted?: (() => Promise<boolean>) | undefined;
  /** Is cheap enough to precede each write, but may miss a deletion. It returns true only if the directory no longer exists. */
  isKnownDeleted?: (() => boolean) | undefined;
  release(): void;
}

/**
 * - `in-place`: the path leads to the pinned directory, or the file system cannot tell
 * - `displaced`: the directory is somewhere else, or something else is at its path
 * - `removed`: nothing is at the path, and the directory is not known to be anywhere else
 */
export type DirectoryState = 'in-place' | 'displaced' | 'removed';

export interface ReadableFile {
  size(): Promise<number>;
  /**
   * Reads from `position` into `into`, and returns the number of bytes read. That may be fewer than
   * requested, even before the end of the file.
   */
  read(into: Uint8Array, position: number): Promise<number>;
  close(): Promise<void>;
}

export interface WritableFile {
  /** If this is true, each write is on stable storage when it resolves, and needs no `sync`. */
  readonly syncsWrites?: boolean | undefined;
  /** Writes at `position`; returns how many bytes were taken, which may be fewer than given. */
  write(bytes: Uint8Array, position: number): Promise<number>;
  /**
   * Works like `write` for the parts laid end to end, without joining them. It takes up to 1,024 parts, none
   * of them empty.
   */
  writev(parts: readonly Uint8Array[], position: number): Promise<number>;
  /**
   * Works like `writev`, but synchronously. If it might have to wait for the disk, it writes nothing and
   * returns undefined.
   */
  writevAtOnce(parts: readonly Uint8Array[], position: number): number | undefined;
  /** Resolves once everything written is on stable storage. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface DirectoryLock {
  release(): Promise<void>;
}

export interface EnginePorts {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  /**
   * Identifies this boot of the machine. It distinguishes the death of a process, which loses nothing that
   * the operating system has, from a machine crash. It is undefined if unknown, and matters only for
   * durability `interval` and `os`.
   */
  readonly bootId?: string | undefined;
  readonly logger?: Logger | undefined;
  /**
   * Called at most once, when a sync or write failed in a way after which nothing may be acknowledged any more: the
   * process should stop and be started again. Reads go on until then.
   */
  readonly onFatal?: ((error: Error) => void) | undefined;
  /** Called whenever a file operation finds that the directory was moved, removed or given another manifest. */
  readonly onDirectoryLost?: ((error: Error) => void) | undefined;
  /** Called when a sync of the log begins, so that the caller can time it. The promise settles when the sync ends. */
  readonly onSync?: ((sync: Promise<void>) => void) | undefined;
}
