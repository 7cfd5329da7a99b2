/** What the benchmarks that run alone have in common. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

let root;

/** Removed when the process ends. */
export function temporaryDirectory() {
  if (root === undefined) {
    root = mkdtempSync(join(tmpdir(), 'kv-bench-'));
    // Nodes that still run may write a file while their directory is being removed.
    process.on('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 5 }));
    // By default a signal ends the process without that event.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));
  }
  return mkdtempSync(join(root, 'data-'));
}

export async function fill(client, count, entryOf) {
  function* entries() {
    for (let number = 0; number < count; number += 1) yield entryOf(number);
  }
  const failed = (await client.putMany(entries(), { previous: false, timeoutMs: 60_000 })).find(
    (result) => result instanceof Error,
  );
  if (failed !== undefined) throw failed;
}

/** Operations a second in a closed loop. */
export async function peakOf(operation, { inFlight, forMs }) {
  const startMs = performance.now();
  let count = 0;
  const worker = async () => {
    while (performance.now() - startMs < forMs) await operation(count++);
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  return (count * 1_000) / (performance.now() - startMs);
}

/** An open loop: operations begin on time, however long earlier ones take. `take` tells what ended since its last call. */
export function steadyLoad(operation, perSecond) {
  const startMs = performance.now();
  let [begun, times, failures] = [0, [], []];
  const timer = setInterval(() => {
    const nowMs = performance.now();
    while (begun < ((nowMs - startMs) * perSecond) / 1_000) {
      operation(begun++).then(
        () => times.push(performance.now() - nowMs),
        (error) => failures.push(error),
      );
    }
  }, 5);
  return {
    take() {
      const taken = { p99Ms: quantile(times, 0.99), times, failures };
      [times, failures] = [[], []];
      return taken;
    },
    stop: () => clearInterval(timer),
  };
}

/** The results of two measurements that take turns, each going first in every other turn. */
export async function inTurns(sides, turns) {
  const results = [[], []];
  for (let turn = 0; turn < turns; turn += 1)
    for (const index of turn % 2 === 0 ? [0, 1] : [1, 0]) results[index].push(await sides[index]());
  return results;
}

/** Prints the figures of the first side divided by those of the second, turn by turn. Without a format they are rates. */
export function printRatio(title, figures, format = (rate) => `${Math.round(rate)} a second`) {
  const ratios = figures[0].map((figure, turn) => figure / figures[1][turn]);
  const [low, median, high] = [0.25, 0.5, 0.75].map((share) => quantile(ratios, share).toFixed(2));
  const [first, second] = figures.map((each) => format(quantile(each, 0.5)));
  console.log(`${title}: ${median} (quartiles ${low}–${high}; ${first} and ${second})`);
}

export function quantile(numbers, share) {
  return Float64Array.from(numbers).sort()[Math.floor(numbers.length * share)] ?? NaN;
}

export async function until(isSo) {
  for (let looks = 0; !(await isSo()); looks += 1) {
    if (looks === 3_000) throw new Error(`waited five minutes for ${isSo}`);
    await sleep(100);
  }
}

/** Of a process so far, on Linux. */
export function processorMsOf(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

export const megabytes = (bytes) => `${(bytes / 1e6).toFixed(1)} MB`;
