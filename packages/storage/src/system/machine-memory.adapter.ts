import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { posix } from 'node:path';

import { memoryLimitBytesMax, memoryShareDefault } from '../limits.js';

/**
 * Returns 60 % of the memory that this process may use, in bytes: the machine's, or its container's if that
 * is less. The result is at most 24 GiB. Records lie outside of V8's heap, so the heap limit does not matter.
 */
export function memoryBytesMaxDefault(): number {
  // Without a limit Node returns 0, or on some systems a number larger than any memory.
  const limit = process.constrainedMemory() || Infinity;
  const memory = Math.min(
    totalmem(),
    limit,
    controlGroupBytes((path) => readFileSync(path, 'utf8')),
  );
  return Math.min(Math.floor(memory * memoryShareDefault), memoryLimitBytesMax);
}

/**
 * Returns the lowest memory limit of this process's Linux control group and all groups above
 * it, or Infinity. Pods, systemd slices and batch systems set limits on those groups, but Node
 * looks only at the process's own.
 */
export function controlGroupBytes(readText: (path: string) => string): number {
  const read = (path: string): string => {
    try {
      return readText(path);
    } catch {
      return ''; // The file is absent on other systems and versions, and in some containers.
    }
  };
  let least = Infinity;
  for (const line of read('/proc/self/cgroup').split('\n')) {
    const [, controllers = '', group] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
    if (group === undefined) continue;
    const version = controllers === '' ? version2 : version1;
    if (version === version1 && !controllers.split(',').includes('memory')) continue;
    for (let above = group; ; above = posix.dirname(above)) {
      for (const file of version.files) {
        const bytes = parseInt(read(posix.join(version.root, above, file)), 10);
        if (bytes > 0) least = Math.min(least, bytes); // This skips `max`, which parses as NaN.
      }
      if (above === '/') break;
    }
  }
  return least;
}

const version1 = { root: '/sys/fs/cgroup/memory', files: ['memory.limit_in_bytes'] };
const version2 = { root: '/sys/fs/cgroup', files: ['memory.max', 'memory.high'] };
