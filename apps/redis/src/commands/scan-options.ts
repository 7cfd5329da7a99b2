import { patternBytesMax } from '../limits.js';
import { CommandError, refusal } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import { integerOf, keywordOf, syntaxError, type Words } from './arguments.js';
import { Glob } from './glob.js';

export interface ScanOptions {
  readonly glob: Glob;
  readonly count: number | undefined;
  readonly type: string | undefined;
}

export function cursorOf(word: Buffer | undefined): number {
  const text = word!.toString('latin1', 0, 21);
  // Redis reads an empty cursor as 0, and Symfony's cache begins with one.
  if (!/^\d{0,20}$/.test(text)) throw new CommandError('ERR invalid cursor');
  return Number(text);
}

/** Parses the words after the cursor. */
export function scanOptionsOf(words: Words): ScanOptions {
  let pattern = bulk('*');
  let count: number | undefined;
  let type: string | undefined;
  for (let at = 0; at < words.length; at += 2) {
    const option = keywordOf(words[at]);
    const value = words[at + 1];
    if (value === undefined) throw syntaxError();
    if (option === 'match') pattern = value;
    else if (option === 'type') type = keywordOf(value);
    else if (option !== 'count' || (count = Number(integerOf(value))) < 1) throw syntaxError();
  }
  return { glob: globOf(pattern), count, type };
}

export function globOf(pattern: Buffer): Glob {
  if (pattern.length > patternBytesMax) throw refusal(`a pattern may have ${patternBytesMax} bytes`);
  return new Glob(pattern);
}
