import { createRequire } from 'node:module';

export const { version } = createRequire(import.meta.url)('../package.json') as { version: string };

/** Libraries choose their commands by this version. */
export const redisVersion = '7.0.0';
