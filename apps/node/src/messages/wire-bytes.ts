/** The generated messages say Buffer where any bytes would do: a view of the same memory, nothing is copied. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** The same without another view, for a message that is only ever encoded: encoders copy any bytes. */
export function forEncoding(bytes: Uint8Array): Buffer {
  return bytes as Buffer;
}

export const noBytes: Buffer = Buffer.alloc(0);
