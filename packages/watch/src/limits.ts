/** Every limit of this package, with its reason. */

/**
 * The changes that a client keeps for the busy reader of one watch, with the last state of each key. Beyond this it stops
 * receiving until the reader has taken some.
 * The node notes the changed keys meanwhile.
 */
export const backlogBytesMax = 16 * 1024 * 1024;

/** Each change in a backlog counts this many extra bytes, which is about what its objects take. */
export const backlogEntryOverheadBytes = 384;
