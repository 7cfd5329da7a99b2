import { KvError } from '@kv/errors';

import { denialDetails } from '../files/denied-file.adapter.js';
import { DirectoryLostError } from '../files/directory-lost.js';

export function diskFull(): KvError {
  return new KvError(
    'disk-full',
    'the disk is full: the write is kept in memory and may become durable later',
    { outcome: 'unknown' },
  );
}

export function diskFullAtClose(): KvError {
  return new KvError('disk-full', 'closed, but the disk is full: writes not acknowledged may be lost', {
    outcome: 'unknown',
  });
}

export function deletedBeforeWrites(cause: unknown): KvError {
  return new KvError(
    'internal',
    'closed, but writes are lost: they went into a directory that had been deleted, or moved by copying it. Close the store before you delete or move its directory',
    { cause },
  );
}

export function closed(): KvError {
  return new KvError('closed', 'the store was closed', { outcome: 'unknown' });
}

export function failed(what: string, cause: unknown): KvError {
  const why = cause instanceof DirectoryLostError ? `. ${cause.message}` : denialDetails(cause);
  return new KvError(
    'internal',
    `${what}: no write is acknowledged until the store or node is restarted${why}`,
    {
      outcome: 'unknown',
      cause,
    },
  );
}

/** Returns a rejected promise that causes no unhandled rejection if the caller ignores it. */
export function quietRejection(error: Error): Promise<never> {
  const rejected = Promise.reject(error);
  rejected.catch(() => undefined);
  return rejected;
}
