/** Returns a Buffer over the same memory, without a copy. The generated messages demand Buffers where any bytes would do. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Casts bytes to a Buffer without making a view. Use it only for a message that is just encoded, since encoders accept any bytes. */
export function forEncoding(bytes: Uint8Array): Buffer {
  return bytes as Buffer;
}

export const noBytes: Buffer = Buffer.alloc(0);
