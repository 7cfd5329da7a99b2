/**
 * @limit The largest users file. It holds about 5,000 users with four prefixes each.
 * @remarks The limit bounds the time and the memory that parsing takes, and so how long a removed user keeps
 * its access. Nodes reject a larger file, and `kv users add` writes none.
 */
export const usersFileBytesMax = 1024 * 1024;
