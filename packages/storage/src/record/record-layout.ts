/**
 * The record: one mutation of one key, encoded once by its coordinator. The same bytes travel
 * to the replicas, go into each log and checkpoint, lie in memory and are read back, so the
 * checksum holds from end to end.
 *
 * Little-endian, a multiple of 8 bytes long, 32 bytes fixed:
 *
 *     offset  bytes  field
 *          0      4  checksum        XXH32, seed 0, of everything after it: bytes 4 up to the total length
 *          4      4  total length    of the whole record, checksum and padding included
 *          8      8  timestamp       of the stamp: a hybrid logical clock reading, at most 2^53 - 1
 *         16      4  node            of the stamp: 16 bits of member number, 16 bits of incarnation
 *         20      1  format version  1
 *         21      1  flags           1 tombstone, 2 expiry, 4 operation id, 8 batch continues, 16 remainder,
 *                                    32 renewed, 64 promise, 128 intent
 *         22      2  key length      0 to 65,535
 *         24      4  value length    0 for a tombstone, a remainder and a promise
 *         28      4  key hash        XXH32, seed 0, of the key; its top bits are the partition
 *         32     [8] expiry          if flag 2: Unix milliseconds, 1 to 2^53 - 1
 *          …     [8] whole record    if flag 16: its checksum and its value length
 *          …    [16] operation id    if flag 4
 *          …    [12] version         if flag 32: timestamp and node
 *          …         key
 *          …         value
 *          …         padding         zeros, to a multiple of 8
 *
 * The *stamp* orders the copies of a key. The *version* is what clients see. They are the same unless the record is *renewed*:
 * written again under a newer stamp, with the version that it had.
 *
 * A *promise* is a key and a stamp, the ballot, and has no other flag. It lies among the records, but is no copy of its key.
 *
 * An *intent* holds two entries of its key in its value (`intent.ts`).
 *
 * A *remainder* is what stays of a record that expired, once its value was dropped. It tells the first 40 bytes of the whole
 * record, by which copies are compared: so one that dropped the value and one that did not yet are equal.
 *
 * A record of an unknown format version is refused, so that an older program never half-understands a newer
 * one. Every length can be told in two ways (total; sum of the parts), and the key in two ways (bytes; hash): when a
 * checksum fails, agreement of these still says where the next record begins and which partition lost one.
 */
export const checksumOffset = 0;
export const totalLengthOffset = 4;
export const timestampOffset = 8;
export const nodeOffset = 16;
export const formatOffset = 20;
export const flagsOffset = 21;
export const keyLengthOffset = 22;
export const valueLengthOffset = 24;
export const keyHashOffset = 28;
export const fixedBytes = 32;

/** Timestamp and node lie side by side. */
export const versionBytes = 12;

export const expiryBytes = 8;
export const operationIdBytes = 16;
/** A remainder keeps the checksum and the value length of the whole record in this many bytes. */
export const wholeBytes = 8;
/** A remainder always has an expiry. */
export const wholeOffset = fixedBytes + expiryBytes;

export const recordFormatVersion = 1;

export const tombstoneFlag = 1;
export const expiryFlag = 2;
export const operationIdFlag = 4;
export const batchContinuesFlag = 8;
export const remainderFlag = 16;
export const renewedFlag = 32;
export const promiseFlag = 64;
export const intentFlag = 128;

/** The value of an intent has this many bytes before the values of its two entries. */
export const intentHeaderBytes = 52;

/** Length of a record of these parts, padding included. */
export function recordBytes(flags: number, keyBytes: number, valueBytes: number): number {
  return alignUp(keyOffset(flags) + keyBytes + valueBytes);
}

/** Where the key begins. */
export function keyOffset(flags: number): number {
  return versionOffset(flags) + ((flags & renewedFlag) === 0 ? 0 : versionBytes);
}

/** Where the version of a renewed record begins. The operation id ends there. */
export function versionOffset(flags: number): number {
  return (
    fixedBytes +
    ((flags & expiryFlag) === 0 ? 0 : expiryBytes) +
    ((flags & remainderFlag) === 0 ? 0 : wholeBytes) +
    ((flags & operationIdFlag) === 0 ? 0 : operationIdBytes)
  );
}

/** Rounds up to a multiple of 8, in floating point because lengths may exceed 31 bits. */
export function alignUp(bytes: number): number {
  const over = bytes % 8;
  return over === 0 ? bytes : bytes + 8 - over;
}
