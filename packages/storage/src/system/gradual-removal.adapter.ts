import { type FileHandle, open, unlink } from 'node:fs/promises';

import { removalPauseMs, removalStepBytes, removedAtOnceBytesMax } from '../limits.js';
import { pause } from './system-ports.adapter.js';

/** An open file without a name. The system frees it if the process ends. */
interface Nameless {
  readonly handle: FileHandle;
  bytes: number;
}

/**
 * Removes large files without stalling the machine. Removing a file of 64 MiB frees its 16,000 pages at once,
 * which takes a tenth of a second of CPU time and blocks writers, and a checkpoint removes several. So the
 * name is removed at once and the content piece by piece. An open file without a name leaves nothing behind
 * after a crash.
 */
export class GradualRemoval {
  readonly #backlog: Nameless[] = [];
  #bytes = 0;
  #isShrinking = false;
  readonly #rest: () => Promise<void>;

  /** @param rest is awaited before each piece is removed */
  constructor(rest = (): Promise<void> => pause(removalPauseMs, undefined, { ref: false })) {
    this.#rest = rest;
  }

  async remove(path: string): Promise<void> {
    const file = await openIfLong(path);
    try {
      await unlink(path);
    } catch (error) {
      await file?.handle.close();
      throw error;
    }
    if (file === undefined) return;
    // The file has another hard link, as after `cp -al`, so it must not be truncated.
    if ((await file.handle.stat()).nlink > 0) return file.handle.close();
    this.#backlog.push(file);
    this.#bytes += file.bytes;
    if (!this.#isShrinking) void this.#shrinkAll();
  }

  async #shrinkAll(): Promise<void> {
    this.#isShrinking = true;
    for (let file = this.#backlog[0]; file !== undefined; file = this.#backlog[0]) {
      try {
        await this.#shrink(file);
      } catch {
        // Closing the file frees the rest at once.
      }
      this.#backlog.shift();
      this.#bytes -= file.bytes;
      await file.handle.close().catch(() => undefined);
    }
    this.#isShrinking = false;
  }

  async #shrink(file: Nameless): Promise<void> {
    while (file.bytes > removalStepBytes) {
      await this.#rest();
      // Take larger steps if the backlog is large, or a store that writes fast would fill the disk.
      const step = Math.min(file.bytes, Math.max(removalStepBytes, Math.floor(this.#bytes / 64)));
      await file.handle.truncate(file.bytes - step);
      file.bytes -= step;
      this.#bytes -= step;
    }
  }
}

async function openIfLong(path: string): Promise<Nameless | undefined> {
  // Windows cannot remove an open file.
  if (process.platform === 'win32') return undefined;
  let handle: FileHandle | undefined;
  try {
    handle = await open(path, 'r+');
    const { size: bytes } = await handle.stat();
    if (bytes > removedAtOnceBytesMax) return { handle, bytes };
  } catch {
    // If something is wrong with the file, its removal reports that.
  }
  await handle?.close();
  return undefined;
}
