/**
 * Files that are read again when they change. Their content is compared once a second, because the events of file systems miss what is
 * replaced by a rename, by swapping a link as Kubernetes does, or on another machine.
 */
import { savedText } from '@kv/arguments';

import { mayBeSecret } from '../configuration/may-be-secret.js';
import { StartFailure, unreadableFileReason } from '../errors.js';
import { reloadIntervalMs } from '../limits.js';
import type { BasePorts } from '../base-ports.js';

export interface TextFile {
  /** The file's flag and path, for messages. */
  readonly name: string;
  readonly text: string;
}

export interface Reloaded<T> {
  /** The value from the last files that could be used. */
  readonly current: T;
  /** The flags of the files while these cannot be used. Otherwise the list is empty. */
  readonly stale: readonly string[];
  /** Is called after `current` has changed. */
  onChange?: () => void;
  stop(): void;
}

export interface Reading<T> {
  /** The paths by flag. These files change together, as a certificate and its key do. */
  readonly paths: Readonly<Record<string, string | undefined>>;
  readonly fileBytesMax: number;
  /**
   * @param files the files that have a path, in the same order
   * @param current the value in use, or undefined at the start
   */
  readonly parse: (files: readonly TextFile[], current: T | undefined) => T | Promise<T>;
}

type Ports = Pick<BasePorts, 'fileSystem' | 'timers' | 'logger'>;

/** @throws StartFailure `usage` or `system` if the files cannot be used at the start */
export async function keepLoaded<T>(
  { paths, fileBytesMax, parse }: Reading<T>,
  ports: Ports,
): Promise<Reloaded<T>> {
  const flags = Object.keys(paths).filter((flag) => paths[flag] !== undefined);
  const readAll = () =>
    Promise.all(flags.map((flag) => readText({ flag, path: paths[flag]!, fileBytesMax }, ports)));
  let used: readonly TextFile[];
  let current: T;
  try {
    used = await readAll();
    current = await parse(used, undefined);
  } catch (cause) {
    throw cause instanceof StartFailure
      ? cause
      : new StartFailure('usage', (cause as Error).message, { cause });
  }
  let problem: string | undefined;
  let isStopped = false;
  const look = async (): Promise<void> => {
    try {
      const files = await readAll();
      if (files.some(({ text }, index) => text !== used[index]?.text)) {
        reloaded.current = await parse(files, reloaded.current);
        used = files;
        ports.logger.info({ flags }, 'files were read again');
        reloaded.onChange?.();
      }
      problem = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== problem)
        ports.logger.error(
          { problem: message },
          'a changed file cannot be used; what it held before still applies',
        );
      problem = message;
    }
    reloaded.stale = problem === undefined ? [] : flags;
    if (!isStopped) cancel = lookLater();
  };
  const lookLater = () => ports.timers.after(reloadIntervalMs, () => void look());
  let cancel = lookLater();
  const stop = (): void => {
    isStopped = true;
    cancel();
  };
  const reloaded: { -readonly [Name in keyof Reloaded<T>]: Reloaded<T>[Name] } = { current, stale: [], stop };
  return reloaded;
}

async function readText(
  {
    flag,
    path,
    fileBytesMax,
  }: { readonly flag: string; readonly path: string; readonly fileBytesMax: number },
  ports: Ports,
): Promise<TextFile> {
  const bytes = await readBytes(path, fileBytesMax, ports).catch((error: unknown) => {
    const { code, message } = error as NodeJS.ErrnoException;
    const file = mayBeSecret(flag, path) ? 'the file that it names' : path;
    throw new StartFailure(
      unreadableFileReason(code),
      `${flag}: ${file} cannot be read (${code ?? message})`,
    );
  });
  const name = `${flag} ${path}`;
  return { name, text: savedText(bytes, name) };
}

async function readBytes(path: string, bytesMax: number, { fileSystem }: Ports): Promise<Uint8Array> {
  const file = await fileSystem.openForRead(path);
  try {
    const size = await file.size();
    if (size > bytesMax) throw new Error(`it has more than ${bytesMax} bytes`);
    const bytes = new Uint8Array(size);
    for (let filled = 0; filled < size;) {
      const count = await file.read(bytes.subarray(filled), filled);
      if (count === 0) throw new Error('it is being written');
      filled += count;
    }
    return bytes;
  } finally {
    await file.close();
  }
}
