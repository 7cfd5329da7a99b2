/** The project's one hash function, for keys and for the checksums of records and frames. */
export { lastWordFor, xxh32 } from '@kv/ring/xxh32';
