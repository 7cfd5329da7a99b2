/** A cluster can have more members, but this many processes are already a stress test for one machine. */
export const nodesMax = 64;

export const portMax = 65_535;

/**
 * A cold start of several processes takes seconds on a busy two-core machine. After a minute, it has hung.
 */
export const readyTimeoutMs = 60_000;

/** A node gets this long to drain and flush after SIGTERM. Then it is killed. */
export const stopTimeoutMs = 10_000;

/** How often a starting node's health is checked, and how long one check may take. */
export const healthIntervalMs = 50;
export const healthTimeoutMs = 2_000;

/** The most of a node's log that an error about its exit quotes. */
export const logTailLines = 12;
export const logTailBytes = 16_384;

/** How often kv-cluster adds up the memory of its nodes, and the share of the machine's memory at which it warns. */
export const memoryCheckIntervalMs = 5_000;
export const memoryShareHigh = 0.75;

/** A node's process needs about this much memory besides its data. */
export const nodeOverheadBytes = 100 * 2 ** 20;
