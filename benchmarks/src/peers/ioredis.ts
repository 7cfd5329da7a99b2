import { Redis } from 'ioredis';

import type { OpenConnection } from './system.js';

/** Connects to the primary. The commands of one turn of the event loop travel as one pipeline. */
export const openIoredis: OpenConnection = async ([primary]) => {
  const redis = new Redis(`redis://${primary!}`, { enableAutoPipelining: true, lazyConnect: true });
  await redis.connect();
  return {
    get: (key) => redis.get(key),
    put: (key, value) => redis.set(key, value),
    async close() {
      await redis.quit();
    },
  };
};
