/** Where settings come from: a flag wins over a variable, and a variable over the configuration file. */
import { variableText } from '@kv/arguments';
import { escapeControls } from '@kv/errors';

import { type Given, readConfigurationFile } from './configuration-file.js';
import { mayBeSecret } from './may-be-secret.js';
import { configurationVariable, environmentName, type Setting, settings } from './settings.js';

export interface Sources {
  /** The values on the command line, by the flag's name without dashes. */
  readonly flags: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly readFile: (path: string) => Uint8Array;
}

/** Returns the text of a setting and where it came from, or undefined if no source has the setting. */
export type LookUp = (setting: Setting<unknown>) => (Given & { readonly source: string }) | undefined;

/** @throws StartFailure `usage` */
export function openSources(sources: Sources): LookUp {
  const { flags, environment, readFile } = sources;
  const path = configurationPath(sources);
  const file = path === undefined ? undefined : readConfigurationFile(path, readFile);
  const from = (source: string, text: string | undefined) =>
    text === undefined ? undefined : { text, written: text, source };
  return ({ flag }) => {
    const variable = environmentName({ flag });
    const inFile = file?.get(flag);
    return (
      from(`--${flag}`, flags[flag]) ??
      from(`${variable} (--${flag})`, variableText(environment, variable)) ??
      (inFile && { ...inFile, source: `${String(path)} (${flag})` })
    );
  };
}

export function configurationPath({ flags, environment }: Sources): string | undefined {
  return flags['config'] ?? variableText(environment, configurationVariable);
}

/** Returns the output of `--print-config`, which is itself a valid configuration file. */
export function formatSources(lookUp: LookUp, readFile: Sources['readFile']): string {
  const lines = Object.values(settings).map((setting) => {
    const given = lookUp(setting);
    const { flag, placeholder, byDefault = 'none' } = setting;
    if (given === undefined) return `${`# ${flag}: ${byDefault}`.padEnd(48)} # default\n`;
    const isHidden =
      placeholder === 'FILE' && mayBeSecret(`--${flag}`, given.text) && !canRead(given.text, readFile);
    // The line stays a setting: as a comment it would make a file with which a node starts unprotected.
    const text = isHidden ? '(not shown: it names no file that can be read)' : given.text;
    return `${escapeControls(`${`${flag}: ${JSON.stringify(text)}`.padEnd(48)} # from ${given.source}`)}\n`;
  });
  return `# For id, peers, replication-factor and partitions, an existing data directory wins over the default.\n${lines.join('')}`;
}

export function canRead(path: string, readFile: Sources['readFile']): boolean {
  try {
    readFile(path);
    return true;
  } catch {
    return false;
  }
}
