import { setFlagsFromString } from 'node:v8';

/**
 * V8 counts the memory of all buffers against a limit that follows the gateway's few old objects, and so would run a full collection for
 * nearly every large value. A node sets the same flag. An operator's own value stays.
 */
export function setHeapGrowth({ execArgv }: Pick<NodeJS.Process, 'execArgv'>): void {
  const isGiven = execArgv.some((word) => /^--heap[-_]growing[-_]percent/.test(word));
  if (!isGiven) setFlagsFromString('--heap-growing-percent=300');
}
