import { setFlagsFromString } from 'node:v8';

/**
 * V8 counts the memory of all buffers against a limit that follows its few old objects, and so would run full collections far too
 * often in a busy node or gateway. V8 reads this flag at each collection, so it can be set in the running process. An operator's own
 * value stays.
 */
export function setHeapGrowth({ execArgv }: Pick<NodeJS.Process, 'execArgv'>): void {
  const isGiven = execArgv.some((word) => /^--heap[-_]growing[-_]percent/.test(word));
  if (!isGiven) setFlagsFromString('--heap-growing-percent=300');
}
