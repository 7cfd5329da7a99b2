/** `node benchmarks/dist/security/main.js [cost] [scrape] [hostile]` measures what TLS, users and metrics cost. It needs Linux. */
import { print, progress } from '../harness/index.js';
import { measureCost } from './cost.js';
import { measureHostile } from './hostile.js';
import { measureScrape } from './scrape.js';
import { openTrial } from './trial.js';

const parts = new Map(Object.entries({ cost: measureCost, scrape: measureScrape, hostile: measureHostile }));
const named = process.argv.slice(2);
const unknownName = named.find((name) => !parts.has(name));
if (unknownName !== undefined) {
  progress(`there is no part "${unknownName}": choose among ${[...parts.keys()].join(', ')}`);
  process.exit(2);
}

for (const name of named.length > 0 ? named : parts.keys()) {
  const trial = await openTrial();
  try {
    for await (const line of parts.get(name)!(trial)) print(line);
  } finally {
    await trial.stopClusters();
  }
}
