/**
 * @limit The different keys that one commit or transaction reads, checks and writes, in a cluster and in an embedded store.
 * @remarks All these keys are blocked while the commit is in flight.
 */
export const commitKeysMax = 128;
