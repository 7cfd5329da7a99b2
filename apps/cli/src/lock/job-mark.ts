import type { StdioOptions } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readFileSync, readlinkSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { CliIo } from '../io.js';

/** Shell scripts use the descriptors up to 9 themselves. */
const markDescriptor = 19;

/**
 * A mark that all processes of a job inherit, so that they are found after their parent has ended. It is both in the environment and
 * in the name of an open file, because some programs clear their environment, and others close their descriptors.
 */
export class JobMark {
  readonly id = `kv-lock-${randomBytes(8).toString('hex')}`;
  readonly #fd = process.platform === 'linux' ? openNameless(join(tmpdir(), this.id)) : undefined;

  /** Returns the options of `spawn` for a process that has the mark and the standard streams of kv. */
  spawnOptions(env: CliIo['env']): { env: CliIo['env']; stdio: StdioOptions } {
    // Under an outer `kv lock` the job keeps that mark too.
    const marks = [env['KV_LOCK_JOBS'] ?? [], this.id].flat().join(',');
    const unused = Array<'ignore'>(markDescriptor - 3).fill('ignore');
    return {
      env: { ...env, KV_LOCK_JOBS: marks },
      stdio: this.#fd === undefined ? 'inherit' : ['inherit', 'inherit', 'inherit', ...unused, this.#fd],
    };
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
  }
}

export function hasMark(pid: number, markId: string): boolean {
  return (
    isIn(markId, () => readlinkSync(`/proc/${pid}/fd/${markDescriptor}`)) ||
    isIn(markId, () => readFileSync(`/proc/${pid}/environ`, 'latin1'))
  );
}

function isIn(markId: string, read: () => string): boolean {
  try {
    return read().includes(markId);
  } catch {
    // The process has no such descriptor, has ended, or belongs to another user.
    return false;
  }
}

function openNameless(path: string): number | undefined {
  try {
    const fd = openSync(path, 'wx', 0o600);
    unlinkSync(path);
    return fd;
  } catch {
    // On a read-only file system, the mark is only in the environment.
    return undefined;
  }
}
