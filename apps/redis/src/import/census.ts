import { formatBytes, formatTable, memoryBytesOf, type StoredRecord } from '@kv/cli-core';

/** A node's index takes up to this much for each key. */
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
    sums.keys += 1;
    sums.bytes += record.key.length + record.value.length;
    this.#memoryBytes += memoryBytesOf(record) + indexBytesPerKey;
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
