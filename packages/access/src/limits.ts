/**
 * @limit The largest users file, which holds about 5,000 users with four prefixes each. Nodes refuse a larger
 * one, and `kv users add` writes none.
 * @remarks The limit bounds the time and the memory that parsing takes, and so how long a removed user keeps
 * its access.
 */
export const usersFileBytesMax = 1024 * 1024;
