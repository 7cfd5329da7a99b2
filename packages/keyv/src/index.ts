export { KvKeyv, type KvKeyvEntry, type KvKeyvOptions } from './kv-keyv.js';
