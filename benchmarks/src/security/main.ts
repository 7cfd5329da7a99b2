/** `node benchmarks/dist/security/main.js [cost] [scrape] [hostile]`: what securing and watching a cluster cost. Linux only. */
import { measureCost } from './cost.js';
import { measureHostile } from './hostile.js';
import { measureScrape } from './scrape.js';
import { openTrial } from './trial.js';

const parts = new Map(Object.entries({ cost: measureCost, scrape: measureScrape, hostile: measureHostile }));
const named = process.argv.slice(2);

for (const name of named.length > 0 ? named : parts.keys()) {
  const measure = parts.get(name);
  if (measure === undefined)
    throw new Error(`there is no part ${name}, only ${[...parts.keys()].join(', ')}`);
  const trial = await openTrial();
  try {
    for await (const line of measure(trial)) process.stdout.write(`${line}\n`);
  } finally {
    await trial.close();
  }
}
