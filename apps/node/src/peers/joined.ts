/**
 * Concatenates the records. A coordinator lays the records of one turn side by side, so the result is usually a view without
 * a copy, and the same bytes go to every replica.
 */
export function joined(records: readonly Uint8Array[]): Buffer {
  const first = records[0];
  if (first === undefined) return Buffer.alloc(0);
  const { buffer, byteOffset } = first;
  let end = byteOffset;
  for (const record of records) {
    if (record.buffer !== buffer || record.byteOffset !== end) return Buffer.concat(records);
    end += record.length;
  }
  return Buffer.from(buffer, byteOffset, end - byteOffset);
}
