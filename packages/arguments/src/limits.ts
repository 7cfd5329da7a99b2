/**
 * @limit The longest prefix of a namespace.
 * @remarks It leaves room for the key, and for the hash by which adapters store long keys.
 */
export const namespacePrefixBytesMax = 256;

/**
 * @limit The keys that one transaction reads, checks or writes, in a cluster or an embedded store.
 * @remarks All these keys are blocked while the commit is in flight.
 */
export const commitKeysMax = 1_024;

/** This limits nothing. It stays because `@kv/client` has released it as an export. */
export const commitKeysMaxBeforeUpgrade = 128;

/** A value above this size is called large. It gets more time to travel, and smaller pages. */
export const smallValueBytesMax = 1024 * 1024;

/**
 * @limit The total length of the keys that one transaction writes in a cluster.
 * @remarks The commit's status lists these keys with two more bytes each, and must fit into one value.
 */
export const commitKeyBytesMax = 1_000_000;
