import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Reads the compiled `.proto` files that `@kv/proto` ships, as a FileDescriptorSet. */
export function readDescriptors(): Buffer {
  const packageFile = createRequire(import.meta.url).resolve('@kv/proto/package.json');
  return readFileSync(join(dirname(packageFile), 'descriptors.binpb'));
}
