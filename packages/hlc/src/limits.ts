/** 2020-01-01T00:00:00Z. Counting from here instead of 1970 buys fifty years with the same 41 bits. */
export const epochUnixMs = 1_577_836_800_000;

/**
 * A millisecond holds this many timestamps (a counter of 12 bits). Above about 4 million a second, a process
 * borrows from the next millisecond.
 */
export const timestampsPerMs = 4_096;

/**
 * Timestamps have 41 bits of milliseconds, which last until 2089-09-06. With the counter that makes 53 bits,
 * exactly the safe integers.
 */
export const physicalMsMax = 2 ** 41 - 1;

/**
 * @limit How far the clocks of the nodes may differ. A node whose clock is further off stops coordinating.
 * @remarks NTP keeps machines within tens of milliseconds, so half a second means a fault.
 */
export const maxDriftMsDefault = 500;
/** With a smaller bound, network latency would look like drift. */
export const maxDriftMsMin = 10;
/** With a larger bound, a wrong clock could decide which write wins for longer than anyone would wait. */
export const maxDriftMsMax = 3_600_000;

/**
 * How far ahead of its wall clock a timestamp from a client can move the logical clock of a node.
 * Sound clocks differ by less, and clients allow their writes 400 ms.
 */
export const followedMsMax = 20;

/** A version's node is 16 bits of member number and 16 bits of incarnation. */
export const memberMax = 0xffff;
export const incarnationMax = 0xffff;

/** How fast two sound clocks of one machine may slide against each other. NTP slews by at most 500 parts in a million. */
export const slewPartsPerMillionMax = 1_000;
/** With no peer to ask, a wall clock that jumped is believed once it has run steadily for this long. */
export const stableOffsetMs = 10_000;
/**
 * An older observation of a peer's clock is ignored, because crystals drift by some milliseconds a minute.
 */
export const peerSampleFreshMs = 60_000;
/**
 * The peers' votes are recounted this often when nothing new was heard. Samples age, but
 * counting visits every peer.
 */
export const voteEveryMs = 1_000;
/**
 * A member's time may fall this far behind the time that it had reached without getting a lead, because so
 * short a gap can be waited out.
 */
export const agreedSlackMs = 5_000;
