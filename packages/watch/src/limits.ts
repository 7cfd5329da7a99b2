/** Every limit of this package, with its reason. */

/** The changes that a client keeps for the reader of one watch. Beyond it the client stops receiving, and the node notes changed keys. */
export const backlogBytesMax = 16 * 1024 * 1024;

/** Each change in a backlog counts for so many bytes more, which is about what its objects take. */
export const backlogEntryOverheadBytes = 384;
