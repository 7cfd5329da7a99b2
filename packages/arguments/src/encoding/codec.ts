import type { Subject } from './bytes.js';
import type { Replaced } from './replaced.js';

export interface Codec<Given, Returned> {
  /**
   * Encodes to bytes or a string; `bytesOf` turns both into bytes. The result may be the caller's own buffer.
   */
  plain(given: Given, subject: Subject, replaced?: Replaced): Uint8Array | string;
  /** Decodes the bytes from `start` to `end`. Only the store's `view` encoding shares memory with them. */
  decode(bytes: Uint8Array, start: number, end: number, subject: Subject): Returned;
  /** Decodes a value for the function of an update or a transaction. `plain` may then get the same bytes as `replaced`. The default is `decode`. */
  decodeToChange?(bytes: Uint8Array): Returned;
}
