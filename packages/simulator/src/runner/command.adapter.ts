/** The command `sim`. Only this file handles its arguments, output and exit code. */
import { bugNamed, deliberateBugs } from '../bugs/bug-table.js';
import { changedFiles } from '../bugs/planted-build.adapter.js';
import { acceptedDifferences } from '../comparison/accepted-differences.js';
import { loadClient } from '../comparison/load-client.adapter.js';
import { type ComparisonCommand, runComparison } from '../comparison/run-comparison.js';
import { drawPlan } from '../plan/draw-plan.js';
import type { Pair } from '../plan/pairs.js';
import { readBaseline, writeBaseline } from '../scenes/baseline.adapter.js';
import { runScenes, type ScenesCommand } from '../scenes/run-scenes.js';
import { shrinkRun } from '../shrink/shrink-run.js';
import {
  type Command,
  readCommandLine,
  readComparisonCommandLine,
  readScenesCommandLine,
  usage,
} from './command-line.js';
import { explain } from './explain.js';
import { shortOfFastWrites, shortOfMinimum } from './minimum.js';
import { createProgress } from './progress.js';
import { proveBugs } from './prove-bugs.js';
import { runPlan } from './run-plan.js';
import type { SeedReport } from './run-seed.js';
import { runSeeds } from './run-seeds.js';
import { catches } from './search-bug.js';
import { storeSeeds } from './store-seeds.adapter.js';
import { summarise } from './summary.js';
import { runWorker } from './worker.adapter.js';
import { startWorkers, type Workers, workerWord } from './workers.adapter.js';

const { performance: realPerformance } = globalThis;

const exitCodes = { ok: 0, failed: 1, usage: 2 } as const;

type AnyCommand = Command | ScenesCommand | ComparisonCommand;

/** Runs the command, and sets the exit code of the process. */
export async function runCommand(own: NodeJS.Process): Promise<void> {
  const words = own.argv.slice(2);
  if (words[0] === workerWord) {
    runWorker(own);
    return;
  }
  let command: AnyCommand;
  try {
    command = await readAnyCommand(words);
  } catch (error) {
    own.stderr.write(`sim: ${(error as Error).message}\n${usage}`);
    own.exitCode = exitCodes.usage;
    return;
  }
  own.exitCode = await carryOut(command, own);
}

async function readAnyCommand(words: readonly string[]): Promise<AnyCommand> {
  if (words.includes('--scenes')) return readScenesCommandLine(words);
  if (!words.some((word) => word.startsWith('--against'))) return readCommandLine(words);
  const command = readComparisonCommandLine(words);
  // A client that cannot be loaded is refused here, because in a worker it would fail every seed.
  await loadClient({ checkout: command.against });
  await loadClient({ bug: command.bug });
  return command;
}

async function carryOut(command: AnyCommand, own: NodeJS.Process): Promise<number> {
  if ('listBugs' in command && command.listBugs) {
    own.stdout.write(deliberateBugs.map(({ name }) => `${name}\n`).join(''));
    return exitCodes.ok;
  }
  if ('bugs' in command && !canPlantBugs(command, own)) return exitCodes.failed;
  const workers = startWorkers(command.workers);
  try {
    if ('scenes' in command) return await checkScenes(command, { workers, own });
    if ('against' in command) return await compareClients(command, { workers, own });
    return command.bugs !== undefined
      ? await runBugs(command, { workers, own })
      : await runMany(command, { workers, own });
  } finally {
    workers.close();
  }
}

/** Reports a stale replacement before any run, because in a worker it would look like a seed that misses its bug. */
function canPlantBugs(command: Command, own: NodeJS.Process): boolean {
  const bugs = command.bugs ?? deliberateBugs.filter(({ name }) => name === command.bug);
  try {
    for (const bug of bugs) changedFiles(bug);
    return true;
  } catch (error) {
    own.stderr.write(`sim: ${(error as Error).message}\n`);
    return false;
  }
}

interface Surroundings {
  readonly workers: Workers;
  readonly own: NodeJS.Process;
}

async function checkScenes(command: ScenesCommand, { workers, own }: Surroundings): Promise<number> {
  const print = (line: string): void => void own.stdout.write(`${line}\n`);
  const baseline = readBaseline();
  const failed = await runScenes(command, { play: (task) => workers.play(task), baseline, print });
  if (command.store) writeBaseline(baseline);
  print(JSON.stringify({ scenes: command.scenes.length, failed }));
  return failed.length > 0 ? exitCodes.failed : exitCodes.ok;
}

async function compareClients(command: ComparisonCommand, { workers, own }: Surroundings): Promise<number> {
  const startedMs = realPerformance.now();
  const elapsedMs = (): number => realPerformance.now() - startedMs;
  const print = (line: string): void => void own.stdout.write(`${line}\n`);
  const summary = await runComparison(command, {
    playToday: (task) => workers.play({ ...task, bug: command.bug }),
    playOther: (task) => workers.play({ ...task, checkout: command.against }),
    acceptedDifferences,
    elapsedMs,
    print,
  });
  print(JSON.stringify({ ...summary, seconds: Math.round(elapsedMs() / 1_000) }));
  return summary.reported.length > 0 ? exitCodes.failed : exitCodes.ok;
}

async function runMany(command: Command, { workers, own }: Surroundings): Promise<number> {
  const startedMs = realPerformance.now();
  const elapsedMs = (): number => realPerformance.now() - startedMs;
  const bug = command.bug === undefined ? undefined : bugNamed(command.bug);
  const progress = createProgress(command.pairs.length, { stream: own.stderr, elapsedMs });
  const reports = await runSeeds(command, {
    run: (task) => workers.run(task),
    onReport: (report) => {
      progress.report(report);
      if (report.violations.length > 0) own.stdout.write(`${tell(report, command)}\n`);
    },
    elapsedMs,
    isEnough: (report) => bug !== undefined && catches(report, bug),
  });
  progress.end();
  // A seed without events has hung or crashed its worker, and would do the same to this process.
  const first = reports
    .filter(({ violations, events }) => violations.length > 0 && events > 0)
    .sort((a, b) => a.seed - b.seed)[0];
  if (first !== undefined) own.stdout.write(`${await explainSeed(first, command)}\n`);
  const summary = summarise(reports, { seconds: elapsedMs() / 1_000 });
  const caught = bug === undefined ? undefined : reports.find((report) => catches(report, bug));
  const ofBug =
    bug === undefined ? {} : { bug: bug.name, checker: bug.checker, caughtBySeed: caught?.seed ?? null };
  own.stdout.write(`${JSON.stringify({ ...summary, ...ofBug })}\n`);
  if (summary.provesNothing !== undefined && bug === undefined) {
    own.stderr.write(`sim: this run proves nothing: ${summary.provesNothing}\n`);
    return exitCodes.failed;
  }
  const short = command.full ? (shortOfMinimum(summary, command) ?? shortOfFastWrites(reports)) : undefined;
  if (short !== undefined) {
    own.stderr.write(`sim: below the minimum of a full run: ${short}\n`);
    return exitCodes.failed;
  }
  return summary.violations > 0 ? exitCodes.failed : exitCodes.ok;
}

function tell({ seed, profile, nodes, violations }: SeedReport, command: Command): string {
  const lines = violations.map(
    ({ checker, key, message }) => `  ${checker}${key === undefined ? '' : ` ${key}`}: ${message}`,
  );
  return [
    `seed ${seed} (${profile}, ${nodes} nodes) fails; replay: ${replayLine([profile, seed], command)}`,
    ...lines,
  ].join('\n');
}

function replayLine([profile, seed]: Pair, { nodes, bug }: Command): string {
  const more = [nodes === undefined ? '' : ` --nodes ${nodes}`, bug === undefined ? '' : ` --bug ${bug}`];
  return `npm run -s sim -- --profile ${profile} --seeds 1 --from ${seed}${more.join('')}`;
}

/** Runs the seed again with a readable trace. With `--shrink`, it shrinks the plan first. */
async function explainSeed({ profile, seed, violations }: SeedReport, command: Command): Promise<string> {
  const bug = command.bug === undefined ? undefined : bugNamed(command.bug);
  const checker = bug?.checker ?? violations[0]!.checker;
  const drawn = drawPlan(seed, { profile, nodes: command.nodes });
  const plan = command.shrink ? await shrinkRun(drawn, { checker, bug }) : drawn;
  const result = await runPlan(plan, { bug, readable: true });
  const violation = result.violations.find((each) => each.checker === checker) ?? result.violations[0];
  if (violation === undefined) return `seed ${seed} passed when it was run again`;
  const size = command.shrink
    ? `smallest case found: ${plan.faults.length} of ${drawn.faults.length} faults, ${plan.operations.length} of ${drawn.operations.length} operations\n${JSON.stringify({ faults: plan.faults, operations: plan.operations })}\n`
    : '';
  return `${size}seed ${seed}: ${explain(result, violation)}`;
}

async function runBugs(command: Command, { workers, own }: Surroundings): Promise<number> {
  const startedMs = realPerformance.now();
  const print = (line: string): void => void own.stdout.write(`${line}\n`);
  const verdicts = await proveBugs(command, {
    run: (task) => workers.run(task),
    print,
    onFailure: (report) => print(tell(report, { ...command, bug: undefined, nodes: undefined })),
  });
  if (command.store) storeSeeds(verdicts);
  const missed = verdicts.filter(({ pair }) => pair === undefined).map(({ bug }) => bug);
  const tried = verdicts.reduce((sum, verdict) => sum + verdict.tried, 0);
  const seconds = Number(((realPerformance.now() - startedMs) / 1_000).toFixed(1));
  print(
    JSON.stringify({
      bugs: verdicts.length,
      caught: verdicts.length - missed.length,
      missed,
      tried,
      seconds,
    }),
  );
  return missed.length > 0 ? exitCodes.failed : exitCodes.ok;
}
