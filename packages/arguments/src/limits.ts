/** The most keys that one commit checks or writes. They are all blocked while it is in flight. */
export const commitKeysMax = 128;
