import { dirname, resolve } from 'node:path';

import { parseYaml } from '@kv/access';
import { savedText } from '@kv/arguments';

import { StartFailure, unreadableFileReason } from '../errors.js';
import { mayBeSecret } from './may-be-secret.js';
import { isPath, mayBeRepeated, settings } from './settings.js';

export interface Given {
  readonly text: string;
  /** The text as the operator wrote it. It differs for a path in the file, which `text` has as an absolute one. */
  readonly written: string;
}

/** YAML's spellings of null, except for the empty one. In quotes they are text. */
const nullTag = {
  tag: 'tag:yaml.org,2002:null',
  default: true,
  test: /^(~|null|Null|NULL)$/,
  resolve: () => null,
};

/**
 * Reads a YAML or JSON configuration file, and returns its values by flag. Every value is read as text, like that of a flag,
 * so the id `007` stays `007`. Only `null` is special: it means that the setting is absent.
 *
 * @throws StartFailure `usage` or `system`
 */
export function readConfigurationFile(
  path: string,
  readFile: (path: string) => Uint8Array,
): ReadonlyMap<string, Given | undefined> {
  const bytes = bytesOf(path, readFile);
  try {
    const text = savedText(bytes, 'its content');
    // A failed copy leaves an empty file, with which the node would start without its TLS and users.
    if (text.trim() === '') throw new Error('the file is empty');
    const document = parseYaml(text, { schema: 'failsafe', customTags: [nullTag], stringKeys: true });
    const content: unknown = document.toJS({ mapAsMap: true }) || new Map();
    if (!(content instanceof Map)) throw new Error('expected YAML or JSON with lines such as "port: 50051"');
    const entries = [...(content as Map<string, unknown>)];
    return new Map(entries.map(([name, value]) => [name, givenOf(name, value, dirname(path))]));
  } catch (cause) {
    throw new StartFailure('usage', `--config ${path}: ${(cause as Error).message}`, { cause });
  }
}

function bytesOf(path: string, readFile: (path: string) => Uint8Array): Uint8Array {
  try {
    return readFile(path);
  } catch (error) {
    const { code = 'no such file' } = error as NodeJS.ErrnoException;
    const file = mayBeSecret('--config', path) ? '--config: the file that it names' : `--config ${path}: it`;
    throw new StartFailure(unreadableFileReason(code), `${file} cannot be read (${code})`);
  }
}

function givenOf(name: string, value: unknown, directory: string): Given | undefined {
  const setting = Object.values(settings).find(({ flag }) => flag === name);
  if (setting === undefined) {
    throw new Error(
      `there is no setting ${JSON.stringify(name)}; they are named like the flags, such as data-dir`,
    );
  }
  if (value === null) return undefined;
  const { placeholder } = setting;
  if ((placeholder === 'LIST' || mayBeRepeated(placeholder)) && Array.isArray(value)) {
    const items = value.filter((item) => item !== null);
    if (!items.every((item) => typeof item === 'string'))
      throw new Error(`${name}: expected a list of texts`);
    const text = items.join(',');
    return { text, written: text };
  }
  // A template that lacks a variable leaves `users:` empty. Treating that as absent would leave the node open.
  if (typeof value !== 'string' || value === '') throw new Error(`${name}: expected one value`);
  const isResolved = isPath(placeholder) && 'value' in setting.parse(value);
  return { text: isResolved ? resolve(directory, value) : value, written: value };
}
