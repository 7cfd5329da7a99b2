/**
 * Files that are read again when they change. Their content is compared once a second, because the events of file systems miss what is
 * replaced by a rename, by swapping a link as Kubernetes does, or on another machine.
 */
import { savedText } from '@kv/arguments';

import { mayBeSecret } from '../configuration/may-be-secret.js';
import { StartFailure, unreadableFileReason } from '../errors.js';
import { reloadIntervalMs, watchedFileBytesMax } from '../limits.js';
import type { NodePorts } from '../ports.js';

export interface TextFile {
  /** Its flag and path, for messages. */
  readonly name: string;
  readonly text: string;
}

export interface Watched<T> {
  /** The last that could be used. */
  readonly current: T;
  /** The flags, while their files cannot be used. */
  readonly stale: readonly string[];
  stop(): void;
}

/** @param current undefined at the start */
export type Parse<T> = (files: readonly TextFile[], current: T | undefined) => T | Promise<T>;

type Ports = Pick<NodePorts, 'fileSystem' | 'timers' | 'logger'>;

/**
 * @param paths by flag; they change together, as a certificate and its key do
 * @param parse gets those that have a path, in the same order
 * @throws StartFailure `usage` or `system` if they cannot be used at first
 */
export async function watchFiles<T>(
  paths: Readonly<Record<string, string | undefined>>,
  parse: Parse<T>,
  ports: Ports,
): Promise<Watched<T>> {
  const flags = Object.keys(paths).filter((flag) => paths[flag] !== undefined);
  const readAll = () => Promise.all(flags.map((flag) => readText({ flag, path: paths[flag]! }, ports)));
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
        watched.current = await parse(files, watched.current);
        used = files;
        ports.logger.info({ flags }, 'files were read again');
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
    watched.stale = problem === undefined ? [] : flags;
    if (!isStopped) cancel = lookLater();
  };
  const lookLater = () => ports.timers.after(reloadIntervalMs, () => void look());
  let cancel = lookLater();
  const stop = (): void => {
    isStopped = true;
    cancel();
  };
  const watched = { current, stale: [] as readonly string[], stop };
  return watched;
}

async function readText(
  { flag, path }: Readonly<Record<'flag' | 'path', string>>,
  ports: Ports,
): Promise<TextFile> {
  const bytes = await readBytes(path, ports).catch((error: unknown) => {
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

async function readBytes(path: string, { fileSystem }: Ports): Promise<Uint8Array> {
  const file = await fileSystem.openForRead(path);
  try {
    const size = await file.size();
    if (size > watchedFileBytesMax) throw new Error(`it has more than ${watchedFileBytesMax} bytes`);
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
