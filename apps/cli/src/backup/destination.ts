import { seriesIn } from './catalog.js';
import type { Listing } from './listing.js';

/** A flat set of files that holds the backups of one cluster. */
export interface Destination {
  /** The absolute path of the directory, or the URL of the bucket. */
  readonly name: string;
  /** Returns the files whose names begin with the prefix. Rejects unless the listing is complete. */
  list(prefix?: string): Promise<Listing>;
  read(file: string): Promise<Buffer>;
  /** The file appears whole or not at all, and is durable when this resolves. */
  write(file: string, bytes: Uint8Array): Promise<void>;
  /** A file that is gone already is no error. */
  delete(file: string): Promise<void>;
  close?(): void;
}

/** Lists all files. An export that is stored between two pages shows only its labels, so exports that lack files are listed again. */
export async function listAll(destination: Destination): Promise<Listing> {
  const listing = await destination.list();
  const lacking = new Set<string>();
  for (const { id, kind, missing } of seriesIn(listing))
    if (kind !== 'changes' && missing !== undefined) lacking.add(id);
  if (lacking.size === 0) return listing;
  const { series } = await destination.list('export-');
  for (const id of lacking) for (const [name, bytes] of series.get(id) ?? []) listing.add(name, bytes);
  return listing;
}
