/** Names of the files in a data directory. Digits are padded so that a listing shows them in order. */

export const manifestName = 'MANIFEST';
export const temporarySuffix = '.tmp';
export const kernelLockPrefix = 'LOCK.held-';

const digits = 10;

export function logName(sequence: number): string {
  return `log-${String(sequence).padStart(digits, '0')}.kv`;
}

export function checkpointName(sequence: number): string {
  return `snapshot-${String(sequence).padStart(digits, '0')}.kv`;
}

export function joinPath(directory: string, name: string): string {
  return `${directory}/${name}`;
}

export type DataFile =
  | { readonly kind: 'log' | 'snapshot'; readonly sequence: number }
  /** A crash left the file unfinished. */
  | { readonly kind: 'temporary' };

/** Classifies a file name, and returns undefined for a file that is not one of the store's data files. */
export function dataFileOf(name: string): DataFile | undefined {
  const match = /^(log|snapshot)-(\d{10,15})\.kv(\.tmp)?$/.exec(name);
  if (match === null) return name === manifestName + temporarySuffix ? { kind: 'temporary' } : undefined;
  if (match[3] !== undefined) return { kind: 'temporary' };
  return { kind: match[1] === 'log' ? 'log' : 'snapshot', sequence: Number(match[2]) };
}
