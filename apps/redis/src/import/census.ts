import { formatBytes, formatTable, type StoredRecord } from '@kv/cli-core';

/** These follow how a node counts its memory. A test compares the result with a node's own figure. */
const recordBytes = { fixed: 32, expiry: 8, alignment: 8 };
const usedPerLiveByte = 1.4;
const indexBytesPerKey = 32;

/** Adds up the keys of a dry run. */
export class Census {
  readonly #types = new Map<string, { keys: number; bytes: number; leftOut: number }>();
  #memoryBytes = 0;

  /** Counts a key. One without a record cannot move. */
  add(type: string, record: StoredRecord | undefined): void {
    if (!this.#types.has(type)) this.#types.set(type, { keys: 0, bytes: 0, leftOut: 0 });
    const sums = this.#types.get(type)!;
    if (record === undefined) {
      sums.leftOut += 1;
      return;
    }
    const bytes = record.key.length + record.value.length;
    sums.keys += 1;
    sums.bytes += bytes;
    const { fixed, expiry, alignment } = recordBytes;
    const storedBytes =
      fixed + (record.expiresAtMs === undefined ? 0 : expiry) + Math.ceil(bytes / alignment) * alignment;
    this.#memoryBytes += usedPerLiveByte * storedBytes + indexBytesPerKey;
  }

  report(): string {
    const rows = [...this.#types]
      .map(([type, { keys, bytes, leftOut }]) => [type, keys, bytes, leftOut] as const)
      .sort();
    const totals = ([1, 2, 3] as const).map((column) => rows.reduce((sum, row) => sum + row[column], 0));
    return [
      formatTable(['type', 'keys', 'bytes', 'cannot move'], [...rows, ['total', ...totals]]),
      '',
      `Each of three nodes needs about ${formatBytes(Math.ceil(this.#memoryBytes))} of its --memory-limit for these keys.`,
      'With N nodes and three copies of each key, a node needs 3/N of that.',
    ].join('\n');
  }
}
