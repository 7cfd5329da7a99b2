import type { SceneTask } from './play-scene.js';
import { type SceneReport, tableOf } from './report.js';
import { brokenPromises, type Figures, figuresOf, regressions, worstOf } from './rules.js';
import { sceneNamed, sceneNames } from './scenes.js';

/** The parsed command line of `sim --scenes`. */
export interface ScenesCommand {
  readonly scenes: readonly string[];
  readonly seeds: readonly number[];
  readonly table: boolean;
  readonly store: boolean;
  readonly workers: number;
}

/** The stored figures by the name of their scene. */
export type Baseline = Map<string, Figures>;

export interface ScenesPorts {
  readonly play: (task: SceneTask) => Promise<SceneReport>;
  readonly baseline: Baseline;
  readonly print: (line: string) => void;
}

interface Failure {
  /** The seed from which a replay shows the problems. */
  readonly seed: number;
  readonly problems: readonly string[];
}

/** Checks the scenes, or with `store` renews them in the given baseline. Returns the names of those that fail. */
export async function runScenes(
  { scenes, seeds, table, store }: ScenesCommand,
  ports: ScenesPorts,
): Promise<string[]> {
  const { baseline, print } = ports;
  const obsolete = [...baseline.keys()].filter((name) => !sceneNames.includes(name));
  for (const name of obsolete) {
    if (store) baseline.delete(name);
    else print(`${name} is in the baseline, but is no scene; --store removes it`);
  }
  const failed = store ? [] : obsolete;

  async function play(task: SceneTask): Promise<SceneReport> {
    const report = await ports.play(task);
    if (table) print(tableOf(`${task.scene}, seed ${task.seed}`, report));
    return report;
  }

  async function run(name: string): Promise<void> {
    const failure = await (store ? renew : check)(name, seeds, { ...ports, play });
    if (failure === undefined) return;
    failed.push(name);
    const replay = `npm run -s sim -- --scenes --only ${name} --from ${failure.seed} --table`;
    print([`${name} fails; replay: ${replay}`, ...failure.problems].join('\n  '));
  }

  await Promise.all(scenes.map(run));
  return failed.sort();
}

/** Plays all seeds if they choose the node. Otherwise it stops at the first that shows no regression. */
async function check(
  name: string,
  seeds: readonly number[],
  ports: ScenesPorts,
): Promise<Failure | undefined> {
  const scene = sceneNamed(name);
  const runs: Figures[] = [];
  let problems: string[] = [];
  for (const seed of seeds) {
    const report = await ports.play({ scene: name, seed });
    problems = brokenPromises(scene, report);
    if (problems.length > 0) return { seed, problems };
    runs.push(figuresOf(scene, report));
    problems = regressions(runs, ports.baseline.get(name) ?? {});
    if (problems.length === 0 && scene.zone !== 'any') break;
  }
  return problems.length === 0 ? undefined : { seed: seeds[0]!, problems };
}

/** Plays all seeds. A defect may have ended a run early, so then the scene keeps its old figures. */
async function renew(
  name: string,
  seeds: readonly number[],
  ports: ScenesPorts,
): Promise<Failure | undefined> {
  const scene = sceneNamed(name);
  const reports = await Promise.all(seeds.map((seed) => ports.play({ scene: name, seed })));
  if (reports.every(({ defects }) => defects.length === 0))
    ports.baseline.set(name, worstOf(reports.map((report) => figuresOf(scene, report))));
  return reports
    .map((report, index) => ({ seed: seeds[index]!, problems: brokenPromises(scene, report) }))
    .find(({ problems }) => problems.length > 0);
}
