import { parseArgs } from 'node:util';

import { bugNamed, deliberateBugs } from '../bugs/bug-table.js';
import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import { clientRegressions } from '../comparison/client-regressions.js';
import type { ComparisonCommand } from '../comparison/run-comparison.js';
import { describeSituation, drawSituation } from '../comparison/situation.js';
import { firstWatchedSeed } from '../plan/draw-watchers.js';
import { type Pair, pairsInTurn, pastFailures } from '../plan/pairs.js';
import { type ProfileName, profileNames } from '../plan/profiles.js';
import type { ScenesCommand } from '../scenes/run-scenes.js';
import { sceneNames } from '../scenes/scenes.js';
import { seedsOfFullRun } from './minimum.js';
import { profilesFor, triesDefault } from './search-bug.js';

/** The parsed command line of `sim`. */
export interface Command {
  readonly pairs: readonly Pair[];
  /** The most seeds to try for each deliberate bug. */
  readonly tries: number;
  /** Fails the run if it stays below the minimum that CI demands. */
  readonly full: boolean;
  /** Runs only the first quarter of the seeds, which in a full run is one of each profile. */
  readonly light: boolean;
  /** No further seed starts after this time. With 0 there is no limit. */
  readonly minutes: number;
  readonly nodes: number | undefined;
  /** The name of a deliberate bug to plant. */
  readonly bug: string | undefined;
  readonly listBugs: boolean;
  /** With `--bugs`, the command shows that each of these deliberate bugs is caught. */
  readonly bugs: readonly DeliberateBug[] | undefined;
  /** Stores the seeds that have caught the bugs, so that the next search begins with them. */
  readonly store: boolean;
  /** Runs each seed only once, without the check for determinism. */
  readonly once: boolean;
  /** Reduces the first failing seed to a minimal case. */
  readonly shrink: boolean;
  readonly workers: number;
}

const seedsDefault = 100;
const anyCount = { least: 0, most: 2 ** 32 };
const workerCounts = { least: 1, most: 64 };

export const usage = `usage: npm run -s sim -- [options]
  --seeds N     the number of runs, each with a seed of its own (default ${seedsDefault})
  --from N      the first seed (default 1)
  --profile P   the profile of all runs (default: all profiles in turn)
  --full        what continuous integration runs: ${seedsOfFullRun} seeds and the past failures; fails if they cover too little
  --light       with --full: only one seed of each profile and the past failures, and a lower minimum
  --minutes N   start no further seed then
  --nodes N     3 to 9 nodes, instead of what each seed says
  --once        run each seed once only, without the check that a second run is the same
  --shrink      reduce the first failing seed to a minimal case
  --bug NAME    plant a deliberate bug, until a seed catches it
  --bugs        search for a seed that catches each deliberate bug, and passes without it; with --bug, only for that one
  --quarter N   with --bugs: only every fourth bug, chosen by N modulo 4
  --store       with --bugs: write the seeds into src/bugs/bug-seeds.ts, where the next search begins
  --tries N     with --bugs: seeds tried for each bug, at most (default ${triesDefault})
  --list-bugs   print their names
  --workers N   processes (default 2)
usage: npm run -s sim -- --scenes [options]
  --scenes      check how well an application is served, against the promises and the baseline
  --only REGEX  only the scenes whose names match
  --table       also print the times and failures of each kind of operation
  --store       renew the baseline of these scenes
  --from N      the first seed (default 1)
  --seeds N     the seeds that make a baseline, or must agree that a figure is worse (default 3)
  --workers N   processes (default 2)
usage: npm run -s sim -- --against CHECKOUT [options]
  --against DIR report the situations in which today's client is clearly worse than that of this built checkout
  --seeds N     the number of seeds, each of which draws a situation (default ${seedsDefault})
  --from N      the first seed (default 1)
  --only REGEX  of these seeds, only those whose situations match, as in slow-node-link.*getMany
  --bug NAME    plant a regression in today's client: ${clientRegressions.map(({ name }) => name).join(', ')}
  --table       also print the times and failures of both clients
  --minutes N   start no further play then, and list what is left
  --workers N   processes (default 2)
The last line of the output is a summary as JSON.
`;

/** @throws Error with a one-sentence message if the arguments are invalid. */
export function readCommandLine(words: readonly string[]): Command {
  const { values } = parseArgs({
    args: [...words],
    options: {
      seeds: { type: 'string' },
      full: { type: 'boolean', default: false },
      light: { type: 'boolean', default: false },
      from: { type: 'string' },
      profile: { type: 'string' },
      quarter: { type: 'string' },
      minutes: { type: 'string', default: '0' },
      nodes: { type: 'string' },
      workers: { type: 'string', default: '2' },
      bug: { type: 'string' },
      bugs: { type: 'boolean', default: false },
      tries: { type: 'string', default: String(triesDefault) },
      store: { type: 'boolean', default: false },
      'list-bugs': { type: 'boolean', default: false },
      once: { type: 'boolean', default: false },
      shrink: { type: 'boolean', default: false },
    },
  });
  const { full, light, seeds = String(full ? seedsOfFullRun : seedsDefault) } = values;
  const all = pairsInTurn(profilesOf(values), {
    count: whole('seeds', seeds, { least: 1, most: 1_000_000 }),
    from: whole('from', values.from ?? String(full ? firstWatchedSeed : 1), anyCount),
  });
  const pairs = light ? all.slice(0, Math.ceil(all.length / 4)) : all;
  const quarter = values.quarter === undefined ? undefined : whole('quarter', values.quarter, anyCount) % 4;
  const bugs = deliberateBugs
    .filter((_, index) => quarter === undefined || index % 4 === quarter)
    .filter(({ name }) => values.bug === undefined || name === values.bug);
  return {
    pairs: full ? [...pastFailures, ...pairs] : pairs,
    full,
    light,
    minutes: number('minutes', values.minutes),
    nodes: values.nodes === undefined ? undefined : whole('nodes', values.nodes, { least: 3, most: 9 }),
    workers: whole('workers', values.workers, workerCounts),
    bug: values.bug,
    bugs: values.bugs ? bugs : undefined,
    tries: whole('tries', values.tries, { least: 1, most: 10_000 }),
    store: values.store,
    listBugs: values['list-bugs'],
    once: values.once,
    shrink: values.shrink,
  };
}

/** @throws Error with a one-sentence message if the arguments of `sim --scenes` are invalid. */
export function readScenesCommandLine(words: readonly string[]): ScenesCommand {
  const { values } = parseArgs({
    args: [...words],
    options: {
      scenes: { type: 'boolean' },
      only: { type: 'string', default: '' },
      table: { type: 'boolean', default: false },
      store: { type: 'boolean', default: false },
      from: { type: 'string', default: '1' },
      seeds: { type: 'string', default: '3' },
      workers: { type: 'string', default: '2' },
    },
  });
  const { only, table, store } = values;
  const scenes = sceneNames.filter((name) => matches(name, only));
  if (scenes.length === 0) throw new Error(`--only: ${only} matches none of ${sceneNames.join(', ')}`);
  const from = whole('from', values.from, anyCount);
  const length = whole('seeds', values.seeds, { least: 1, most: 100 });
  const seeds = Array.from({ length }, (_, index) => from + index);
  return { scenes, seeds, table, store, workers: whole('workers', values.workers, workerCounts) };
}

/** @throws Error with a one-sentence message if the arguments of `sim --against` are invalid. */
export function readComparisonCommandLine(words: readonly string[]): ComparisonCommand {
  const { values } = parseArgs({
    args: [...words],
    options: {
      against: { type: 'string', default: '' },
      bug: { type: 'string' },
      seeds: { type: 'string', default: String(seedsDefault) },
      from: { type: 'string', default: '1' },
      only: { type: 'string', default: '' },
      table: { type: 'boolean', default: false },
      minutes: { type: 'string', default: '0' },
      workers: { type: 'string', default: '2' },
    },
  });
  const { against, bug, only, table } = values;
  if (against === '') throw new Error('--against: expected the folder of another checkout');
  const from = whole('from', values.from, anyCount);
  const length = whole('seeds', values.seeds, { least: 1, most: 100_000 });
  const seeds = Array.from({ length }, (_, index) => from + index).filter((seed) =>
    matches(describeSituation(drawSituation(seed)), only),
  );
  if (seeds.length === 0) throw new Error(`--only: ${only} matches no situation of these ${length} seeds`);
  const minutes = number('minutes', values.minutes);
  return { against, bug, seeds, table, minutes, workers: whole('workers', values.workers, workerCounts) };
}

/** Some names have a plus sign, so a pattern is also matched literally. */
function matches(name: string, pattern: string): boolean {
  return name.includes(pattern) || new RegExp(pattern).test(name);
}

function profilesOf(values: { readonly profile?: string; readonly bug?: string }): readonly ProfileName[] {
  const bug = values.bug === undefined ? undefined : bugNamed(values.bug);
  if (values.bug !== undefined && bug === undefined)
    throw new Error(`there is no deliberate bug ${values.bug}; --list-bugs names them`);
  if (values.profile === undefined) return bug === undefined ? profileNames : profilesFor(bug);
  const named = profileNames.filter((name) => name === values.profile);
  if (named.length > 0) return named;
  throw new Error(`--profile: expected one of ${profileNames.join(', ')}; got ${values.profile}`);
}

function number(name: string, text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !(value >= 0))
    throw new Error(`--${name}: expected a number from 0, got ${text}`);
  return value;
}

function whole(name: string, text: string, { least, most }: { least: number; most: number }): number {
  const value = number(name, text);
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw new Error(`--${name}: expected a whole number from ${least} to ${most}, got ${text}`);
}
