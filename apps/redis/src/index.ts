export type { Reply } from './resp/reply.js';
