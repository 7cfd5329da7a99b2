/**
 * How many puts of new keys a full cache refuses. Three nodes are filled until they evict, and then get puts at a steady rate.
 *
 *     node benchmarks/eviction/puts.bench.mjs [--seconds 600] [--limit-mib 512] [--bytes 100] [--rates 10000] [--down] [--back-after SECONDS]
 *
 * Each of the `--rates` gets a cluster of its own, and the rate `max` keeps 512 puts in flight. `--down` kills a node when the
 * puts begin, and `--back-after` starts it again.
 *
 * @quick --seconds 5 --limit-mib 16 --rates 1000
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { closedLoop, print, progress, steadyLoad } from '../dist/harness/index.js';
import { cacheKey, startFullCache } from './full-cache.mjs';

const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options } = parseArgs({
  options: {
    seconds: text('600'),
    'limit-mib': text('512'),
    bytes: text('100'),
    rates: text('10000'),
    durability: text('always'),
    down: { type: 'boolean' },
    'back-after': { type: 'string' },
  },
});
const [seconds, limitMib] = [Number(options.seconds), Number(options['limit-mib'])];
const value = 'v'.repeat(Number(options.bytes));

for (const rate of options.rates.split(',')) await measure(rate);

async function measure(rate) {
  const { cluster, client, statuses, stop } = await startFullCache({ ...options, limitMib, value });
  if (options.down) await cluster.nodes[2].kill();
  const counts = { stored: 0, refused: 0, failed: 0 };
  const put = (number) =>
    client.put(cacheKey('n', number), value, { previous: false }).then(
      () => (counts.stored += 1),
      ({ code }) => (counts[code === 'memory-full' ? 'refused' : 'failed'] += 1),
    );
  const startMs = performance.now();
  const elapsedS = () => (performance.now() - startMs) / 1_000;
  const steady = rate === 'max' ? undefined : steadyLoad(put, Number(rate));
  const closed = steady ? undefined : closedLoop(put, 512, () => elapsedS() < seconds);
  const seen = { memoryShareMax: 0, keysMin: Infinity, keysMax: 0 };
  for (let second = 1; second <= seconds; second += 1) {
    await sleep(Math.max(0, (second - elapsedS()) * 1_000));
    if (second === Number(options['back-after'])) cluster.nodes[2].start();
    // A node that is starting does not answer yet.
    const all = await statuses().catch(() => []);
    if (all.length === 0) continue;
    const [{ keys, tombstones }] = all;
    const memoryShare = Math.max(...all.map((status) => status.memoryBytes / status.memoryBytesMax));
    seen.memoryShareMax = Math.max(seen.memoryShareMax, memoryShare);
    [seen.keysMin, seen.keysMax] = [Math.min(seen.keysMin, keys), Math.max(seen.keysMax, keys)];
    if (second % 10 !== 0) continue;
    const p99 = steady ? `, p99 ${steady.take().p99Ms.toFixed(0)} ms` : '';
    progress(
      `${second} s: memory ${percent(memoryShare)}, ${keys} keys, ${tombstones} tombstones, ${counts.refused} refused${p99}`,
    );
  }
  steady?.stop();
  await closed;
  const perSecond = Math.round(counts.stored / elapsedS());
  print(
    `${value.length} bytes at rate ${rate}, ${limitMib} MiB, ${seconds} s${options.down ? ', one node down' : ''}: ` +
      `${perSecond} puts a second, ${counts.refused} refused, ${counts.failed} failed otherwise, ` +
      `memory at most ${percent(seen.memoryShareMax)}, ${seen.keysMin} to ${seen.keysMax} keys`,
  );
  await stop();
}

function percent(share) {
  return `${Math.round(share * 100)} %`;
}
