import { writeFile } from 'node:fs/promises';

import { describeMachine } from '../machine.js';
import { etcdVersion } from '../peers/etcd-servers.js';
import { redisVersion } from '../peers/redis-servers.js';
import { runProfile } from '../profile/run-profile.js';
import { renderReport } from '../report/report.js';
import { writeReport } from '../report/write-report.js';
import { measureSteps, withStage } from './measure.js';
import { type BenchmarkOptions, parseOptions } from './options.js';
import type { PartName } from './part-names.js';
import { planOf } from './plan.js';
import { say } from './progress.js';
import type { Report } from './result.js';
import type { PrepareOptions } from './target.js';

/** Progress goes to standard error, so that standard output is the report alone. */
export async function runClusterBenchmark(argv: readonly string[]): Promise<void> {
  const options = parseOptions(argv);
  const { profile, preloadSeconds, runInMs } = options;
  const preparation = { preloadTimeoutMs: preloadSeconds * 1000, runInMs };
  if (profile === undefined) await runBenchmark(options, preparation);
  else await withStage(preparation, (stage) => runProfile({ ...options, profile }, stage));
}

async function runBenchmark(asked: BenchmarkOptions, preparation: PrepareOptions): Promise<void> {
  const { peers, options } = withPeersThatAreInstalled(asked);
  const measured = await measureSteps(planOf(options), preparation);
  const report: Report = { machine: describeMachine(), peers, options, ...measured };
  if (options.json !== undefined) await writeFile(options.json, `${JSON.stringify(report, null, 2)}\n`);
  await writeReport(options.report, report);
  process.stdout.write(renderReport(report, { hasPlots: false }));
  say(`report and plots: ${options.report}`);
}

/** What is not installed is left out, and said. */
function withPeersThatAreInstalled(options: BenchmarkOptions): {
  readonly peers: Readonly<Record<string, string>>;
  readonly options: BenchmarkOptions;
} {
  const found: Record<string, string> = {};
  const missing = new Set<PartName>();
  const look = (program: string, version: () => string | undefined, parts: readonly PartName[]): void => {
    if (!parts.some((part) => options.parts.includes(part))) return;
    const text = version();
    if (text !== undefined) {
      found[program] = text;
      return;
    }
    for (const part of parts) missing.add(part);
    say(`${program} is not installed: ${parts.join(', ')} left out (Debian: apt install ${program}-server)`);
  };
  look('redis', redisVersion, ['redis', 'redis-always']);
  look('etcd', etcdVersion, ['etcd']);
  return { peers: found, options: { ...options, parts: options.parts.filter((part) => !missing.has(part)) } };
}
