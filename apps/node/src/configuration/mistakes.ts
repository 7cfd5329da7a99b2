/** Refuses settings that a node could start with, but that cannot be meant: misspelled variables, quotes, and `~` in a path. */
import { join, resolve } from 'node:path';

import { type SettingMistake, tildeProblem, variableMistakes } from '@kv/arguments';

import { StartFailure } from '../errors.js';
import { defaultDataDirectory, nodeFileName } from '../options.js';
import { configurationVariable, environmentName, isPath, settings } from './settings.js';
import { canRead, configurationPath, type LookUp, openSources, type Sources } from './sources.js';

const variables = [configurationVariable, ...Object.values(settings).map(environmentName)];

/** @throws StartFailure `usage` that names all mistakes, and the data that their correction would leave behind */
export function openCheckedSources(sources: Sources): LookUp {
  let lookUp: LookUp;
  try {
    lookUp = openSources(sources);
  } catch (error) {
    // Quotes or a ~ in the path of the configuration file explain better why that file cannot be read.
    const mistake = mistakesIn(sources, []).find(({ variable }) => variable === configurationVariable);
    throw mistake === undefined ? error : new StartFailure('usage', mistake.problem);
  }
  const givenSettings = Object.values(settings).filter((setting) => lookUp(setting) !== undefined);
  const mistakes = mistakesIn(sources, givenSettings.map(environmentName));
  for (const setting of Object.values(settings).filter(({ placeholder }) => isPath(placeholder))) {
    const given = lookUp(setting);
    if (given !== undefined)
      mistakes.push(...tildeMistakes(environmentName(setting), given.source, given.written));
  }
  if (mistakes.length === 0) return lookUp;
  const sentences = mistakes.map(({ problem }) => problem);
  const directory = directoryLeftBehind(mistakes, lookUp, sources);
  if (directory !== undefined)
    sentences.push(
      `This node has kept its data in ${directory} so far. If the correction names another directory, first move the data there, or the node starts empty.`,
    );
  throw new StartFailure('usage', sentences.join(' '));
}

/** @param given the variables of the settings that some source gives */
function mistakesIn(sources: Sources, given: readonly string[]): SettingMistake[] {
  const path = configurationPath(sources);
  const isGiven = (variable: string): boolean =>
    variable === configurationVariable ? path !== undefined : given.includes(variable);
  return [
    ...variableMistakes(sources.environment, variables, isGiven),
    ...tildeMistakes(configurationVariable, '--config', path),
  ];
}

function tildeMistakes(variable: string, source: string, path: string | undefined): SettingMistake[] {
  const problem = tildeProblem(source, path);
  return problem === undefined ? [] : [{ variable, problem }];
}

/** Returns the directory that the uncorrected settings name, if it holds data and a correction may name another. */
function directoryLeftBehind(
  mistakes: readonly SettingMistake[],
  lookUp: LookUp,
  { readFile }: Sources,
): string | undefined {
  const given = lookUp(settings.dataDirectory)?.text;
  const deciding = [configurationVariable, environmentName(settings.dataDirectory)];
  if (given === undefined) deciding.push(environmentName(settings.id));
  if (!mistakes.some(({ variable }) => deciding.includes(variable))) return undefined;
  const directory = resolve(given ?? defaultDataDirectory(lookUp(settings.id)?.text));
  return canRead(join(directory, nodeFileName), readFile) ? directory : undefined;
}
