/**
 * The CPU time that counting ten quotas adds to a replica for each overwritten record. That is less than `rate.bench.mjs`
 * can resolve on a busy machine. Each key has the prefix that is found last. Two engines without quotas show the noise.
 *
 *     node benchmarks/quotas/counting.bench.mjs [ROUNDS]
 *
 * @quick 3
 */
import { encodeRecord, nodeFileSystem, openEngine, systemClock, systemTimers } from '@kv/storage';

import { inTurns, median, print, quantile } from '../dist/harness/index.js';

const [rounds = 200] = process.argv.slice(2).map(Number);
const [keys, recordsPerBatch] = [10_000, 100];
const tenPrefixes = Array.from({ length: 10 }, (_, team) => Buffer.from(`team-${team}:`));
const ports = { fileSystem: nodeFileSystem(), clock: systemClock(), timers: systemTimers() };
const engines = await Promise.all(
  [tenPrefixes, [], []].map((countedPrefixes) =>
    openEngine({ directory: ':memory:', countedPrefixes }, ports),
  ),
);

const value = Buffer.alloc(100);
let timestamp = 0;
const [counted, plain, control] = await inTurns(
  engines.map((engine) => () => measure(engine)),
  rounds,
);
for (const [title, times] of [
  ['ten quotas', counted],
  ['no quota', control],
]) {
  const added = times.map((ns, round) => ns - plain[round]);
  const [low, middle, high] = [0.25, 0.5, 0.75].map((share) => Math.round(quantile(added, share)));
  print(
    `${title}: ${middle} ns more for each record (quartiles ${low} and ${high}), beside ${Math.round(median(plain))} ns`,
  );
}
await Promise.all(engines.map((engine) => engine.close()));

/** Overwrites every key, and returns the nanoseconds of CPU time for each. */
async function measure(engine) {
  const version = { timestamp: (timestamp += 1), node: 1 };
  const records = Array.from({ length: keys }, (_, key) =>
    encodeRecord({ key: Buffer.from(`team-${9 - (key % 10)}:${key}`), value, version }),
  );
  const batches = Array.from({ length: keys / recordsPerBatch }, (_, batch) =>
    Buffer.concat(records.slice(batch * recordsPerBatch, (batch + 1) * recordsPerBatch)),
  );
  await new Promise(setImmediate);
  const before = process.cpuUsage();
  for (const batch of batches) engine.apply(batch, { tellsPrevious: false });
  const { user, system } = process.cpuUsage(before);
  return ((user + system) * 1_000) / keys;
}
