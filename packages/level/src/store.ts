import type { KvStore, KvView } from '@kv/storage';

/** The store holds bytes, because abstract-level does the encoding and decoding. */
export type Store = KvStore<'binary', 'binary'>;

export type StoreView = KvView<'binary', 'binary'>;

/** Wraps the bytes in the Buffer that Level expects, without copying them. */
export function bufferOf(bytes: Uint8Array): Buffer;
export function bufferOf(bytes: Uint8Array | undefined): Buffer | undefined;
export function bufferOf(bytes: Uint8Array | undefined): Buffer | undefined {
  return bytes === undefined ? undefined : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
