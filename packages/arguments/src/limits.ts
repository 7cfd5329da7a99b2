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

/**
 * @limit The keys of an atomic read that a node reads as one. The client reads more in parts, which busy writers can delay.
 * @remarks One message between nodes holds as many.
 */
export const atomicReadKeysMax = 1_024;

/**
 * @limit The total size of the values of an atomic read that a node reads as one. The client reads more in parts.
 * @remarks The values of the largest transaction must fit, and the answer must fit into a message of 16 MiB.
 */
export const atomicReadBytesMax = 9_000_000;

/**
 * @limit The longest time for which a hold delays writes on a local network. A node whose atomic read needs longer renews its next hold, up to 800 ms.
 * @remarks A held write must still get its timestamp within 400 ms.
 */
export const holdMs = 200;

/** This limits nothing. It stays because `@kv/client` has released it as an export. */
export const commitKeysMaxBeforeUpgrade = 128;

/** A value above this size is called large. It gets more time to travel, and smaller pages. */
export const smallValueBytesMax = 1024 * 1024;

/**
 * @limit The total length of the keys that one transaction writes in a cluster.
 * @remarks The commit's status lists these keys with two more bytes each, and must fit into one value.
 */
export const commitKeyBytesMax = 1_000_000;
