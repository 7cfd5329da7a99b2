import { KvError } from '@kv/errors';

import type { DirectoryState } from '../ports.js';

/**
 * Beside the states of a pinned directory, there are these losses:
 * - `deleted`: the system confirms that the directory no longer exists anywhere
 * - `overwritten`: the directory is in place, but has a manifest that somebody else put there
 */
type DirectoryLoss = Exclude<DirectoryState, 'in-place'> | 'deleted' | 'overwritten';

const descriptions: Readonly<Record<DirectoryLoss, string>> = {
  displaced: 'it was moved or replaced',
  removed: 'it was removed or moved',
  // A move to another file system deletes the directory too.
  deleted: 'it was removed or moved',
  overwritten: 'its MANIFEST was replaced',
};

export class DirectoryLostError extends KvError {
  readonly loss: DirectoryLoss;

  constructor(path: string, loss: DirectoryLoss) {
    const action = loss === 'overwritten' ? 'replace its files' : 'move its directory';
    super(
      'internal',
      `${path} is no longer the directory that was opened: ${descriptions[loss]} while in use, so nothing is written there. Close the store or stop the node before you ${action}`,
    );
    this.loss = loss;
  }

  get isRemoved(): boolean {
    return this.loss === 'removed' || this.loss === 'deleted';
  }
}

export function isDirectoryDeleted(error: unknown): error is DirectoryLostError {
  return error instanceof DirectoryLostError && error.loss === 'deleted';
}
