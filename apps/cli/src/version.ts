import { createRequire } from 'node:module';

/** Returns the version of this package. */
export function softwareVersion(): string {
  const { version } = createRequire(import.meta.url)('../package.json') as { version: string };
  return version;
}
