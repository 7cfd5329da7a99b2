/**
 * A write that makes a file longer has to sync the file's size too, which is a second write to the disk. So a small write that passes
 * the end of a log also appends zeros, and the next ones only overwrite them. PostgreSQL fills its logs with zeros for the same reason.
 * Recovery takes zeros for the end of a log (`recovery/search-log-end.ts`).
 */
import { bytesOfParts } from '../files/parts.js';
import { writePartsMax } from '../format/write-file.js';
import { zerosAheadBytes, smallWriteBytesMax } from '../limits.js';
import type { WritableFile } from '../ports.js';

export interface ZerosAheadOptions {
  /** Cuts the file to this size when it is closed. If it fails, or a crash comes first, the zeros stay and do no harm. */
  readonly truncate: (bytes: number) => Promise<void>;
  /** The zeros to append, which are never changed. */
  readonly zeros?: Uint8Array;
}

const sharedZeros = new Uint8Array(zerosAheadBytes);

/** @param file must be written only by `writev`, from front to back */
export function withZerosAhead(
  file: WritableFile,
  { truncate, zeros = sharedZeros }: ZerosAheadOptions,
): WritableFile {
  let fileBytes = 0;
  let dataBytes = 0;
  return {
    ...file,
    writev: (parts, position) => {
      const bytes = bytesOfParts(parts);
      const isSmall = bytes <= smallWriteBytesMax && parts.length < writePartsMax;
      dataBytes = position + bytes;
      // The first write gets no zeros, because a short-lived process may make no second one.
      if (dataBytes <= fileBytes || !isSmall || position === 0) return file.writev(parts, position);
      return file.writev([...parts, zeros], position).then((written) => {
        // A disk that has no room for the zeros takes fewer bytes, which is no error.
        fileBytes = position + written;
        return Math.min(bytes, written);
      });
    },
    async close() {
      if (fileBytes > dataBytes) await truncate(dataBytes).catch(() => undefined);
      await file.close();
    },
  };
}
