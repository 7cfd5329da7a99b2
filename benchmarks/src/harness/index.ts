/** The harness that every benchmark uses. The `*.bench.mjs` scripts import it from `dist/harness/index.js`. */
export { compareRates } from './compare-rates.js';
export { importFrom } from './import-from.js';
export { closedLoop, fill, inParallel, rateOf, steadyLoad, until } from './loops.js';
export { printMemoryAround } from './node-memory.js';
export { alignedTable, formatSpread, megabytes, messageOf, print, printRatio, progress } from './output.js';
export { usageOf } from './process-usage.js';
export { median, quantile, ratios } from './statistics.js';
export { temporaryDirectory } from './temporary-directory.js';
export { inTurns, orderOfRound } from './turns.js';
