import { readU32, readU64 } from './little-endian.js';
import { keyHashOffset, nodeOffset, timestampOffset, totalLengthOffset } from './record-layout.js';

/** Tells the stamp and the key's hash of each record, without allocating anything. The records must have been verified. */
export function forEachStamp(
  records: Uint8Array,
  visit: (index: number, timestamp: number, node: number, keyHash: number) => void,
): void {
  for (
    let at = 0, index = 0;
    at < records.length;
    at += readU32(records, at + totalLengthOffset), index += 1
  ) {
    const timestamp = readU64(records, at + timestampOffset);
    visit(index, timestamp, readU32(records, at + nodeOffset), readU32(records, at + keyHashOffset));
  }
}
