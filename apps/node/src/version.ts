import { createRequire } from 'node:module';

/** Returns the release's version, which `npm run gen` copies from the root's package.json into that of each package. */
export function softwareVersion(): string {
  const { version } = createRequire(import.meta.url)('../package.json') as { version: string };
  return version;
}
