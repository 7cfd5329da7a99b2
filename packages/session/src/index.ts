export { KvSessionStore } from './kv-session-store.js';
export type { KvSessionStoreOptions } from './options.js';
