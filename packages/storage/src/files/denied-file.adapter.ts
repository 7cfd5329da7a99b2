/** Explains a lack of permission by the owner and the mode of the file or directory that caused it. */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { shellWord } from './shell-word.js';

interface DeniedFile {
  readonly path: string;
  readonly uid: number;
  readonly mode: number;
}

/** Returns a sentence to append to a message, or an empty string if the system's error is no denial of a file. */
export function denialDetails(error: unknown): string {
  const file = deniedFileOf(error);
  if (file === undefined) return '';
  const uid = process.geteuid?.();
  if (uid === undefined) return `. Check the permissions of ${file.path}`;
  const mode = (file.mode & 0o777).toString(8).padStart(4, '0');
  return `. ${file.path} is owned by ${userName(file.uid)} with mode ${mode}, and this process runs as ${userName(uid)}`;
}

/** Returns advice to append for the writer of a directory, or an empty string unless another user owns the denied file. */
export function ownerAdvice(error: unknown, directory: string): string {
  const file = deniedFileOf(error);
  const uid = process.geteuid?.();
  if (file === undefined || uid === undefined || file.uid === uid) return '';
  // A parent such as /var/lib is in the way, which must keep its owner.
  if (fileAt(directory) === undefined) return '';
  // The final slash makes chown follow a symbolic link to the directory.
  const command = `chown -R ${uid} ${shellWord(`${resolve(directory)}/`)}`;
  return `. If the whole directory is meant for this user, let root run \`${command}\` while nothing uses it`;
}

function deniedFileOf(error: unknown): DeniedFile | undefined {
  const { code, path, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  if ((code !== 'EACCES' && code !== 'EPERM') || path === undefined || syscall === undefined)
    return undefined;
  const needsDirectory = code === 'EACCES' && (syscall === 'rename' || syscall === 'unlink');
  // If a file is missing or out of reach, the nearest directory above it has denied the access.
  for (let at = needsDirectory ? dirname(path) : path; ; at = dirname(at)) {
    const file = fileAt(at);
    if (file !== undefined || at === dirname(at)) return file;
  }
}

function fileAt(path: string): DeniedFile | undefined {
  try {
    const { uid, mode } = statSync(path);
    return { path: resolve(path), uid, mode };
  } catch {
    return undefined;
  }
}

function userName(uid: number): string {
  return uid === 0 ? 'root (uid 0)' : `uid ${uid}`;
}
