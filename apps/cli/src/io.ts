import type { webcrypto } from 'node:crypto';
import type { Readable, Writable } from 'node:stream';

import type { Encoding, KvClient, KvClientOptions } from '@kv/client';
import type { DirectoryInspection } from '@kv/storage';

/** What the commands use of the client; a test may bring its own. Keys and values are bytes. */
export type CliClient = Pick<
  KvClient<'binary', 'binary'>,
  | 'put'
  | 'getEntry'
  | 'delete'
  | 'increment'
  | 'lock'
  | 'tryLock'
  | 'scan'
  | 'keys'
  | 'watch'
  | 'clear'
  | 'status'
  | 'describe'
  | 'vitals'
  | 'explain'
  | 'changeMembers'
  | 'close'
>;

export type CliClientOptions = KvClientOptions<Extract<Encoding, 'binary'>, 'binary'>;

/** A file that takes its final name only once it is complete. */
export interface NewFile {
  readonly stream: Writable;
  /** Gives it its name. */
  commit(): Promise<void>;
  /** Drops it; what had that name before stays. */
  discard(): Promise<void>;
}

/** A temporary copy of an input that could be read only once. */
export interface Spool {
  readonly bytes: number;
  /** Each call begins at the first byte. */
  read(): AsyncIterable<Uint8Array>;
  /** Deletes the copy. */
  close(): Promise<void>;
}

export interface CommandOptions {
  readonly env: CliIo['env'];
  /** When it aborts, the command is terminated, and killed if that does not end it. */
  readonly stop: AbortSignal;
}

/** Everything a command touches of the world. `systemIo()` is the real one. */
export interface CliIo {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Called only by what reads it: an open standard input keeps a process alive. */
  readonly stdin: () => Readable;
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable & { readonly isTTY?: boolean };
  /** Aborts when the user interrupts. If a signal of the system was the cause, the reason is its name. */
  readonly signal: AbortSignal;
  /** Lets the process die of this signal after `run` has returned. Default: the exit code alone reports the signal. */
  readonly endBy?: (signal: NodeJS.Signals) => void;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number, signal: AbortSignal) => Promise<void>;
  readonly connect: (endpoints: readonly string[], options: CliClientOptions) => CliClient;
  /** Reads a data directory offline. */
  readonly inspect: (directory: string) => Promise<DirectoryInspection>;
  /** `bytes` is 0 for a pipe or a device, which can be read only once. */
  readonly openFile: (path: string) => Promise<{ readonly stream: Readable; readonly bytes: number }>;
  /** Returns whether a path or a stream leads to the same file, pipe or terminal as `stream`. Default: it does not. */
  readonly isSameFile?: (target: string | Writable, stream: Writable) => boolean;
  /** Copies an input, so that it can be read twice. Default: into a temporary file. */
  readonly spool?: (chunks: AsyncIterable<Uint8Array>) => Promise<Spool>;
  /** `isSecret`: if it is new, only its owner may read it. */
  readonly createFile: (path: string, options?: { readonly isSecret: boolean }) => Promise<NewFile>;
  /** Waits until no other command edits these files, and gives what releases them. Default: nothing else edits them. */
  readonly lockFiles?: (paths: readonly string[]) => Promise<() => Promise<void>>;
  readonly makeDirectory: (path: string) => Promise<unknown>;
  /** Runs a program without a shell, and gives its exit code, or 128 plus the signal that ended it. Default: as a child process. */
  readonly runCommand?: (words: readonly string[], options: CommandOptions) => Promise<number>;
  /** Makes keys and secrets. */
  readonly crypto: webcrypto.Crypto;
}
