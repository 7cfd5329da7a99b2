/** The functions and refusals that the tests of typed updates share. */
import type { Fields } from './typed-codec.js';

export const countUp = (old: Fields) => ({ ...old, n: (old['n'] as number) + 1 });
export const setting = (fields: Fields) => (old: Fields) => ({ ...old, ...fields });
export const withList = (change: (list: Fields[]) => unknown[]) => (old: Fields) => ({
  ...old,
  list: change(old['list'] as Fields[]),
});

/** A refusal names the path, the cause, the remedy that loses nothing, and only then the option. */
const refusal = (cause: string, remedy: string) => (path: string) =>
  new RegExp(`^${RegExp.escape(path)}: .*${cause}.*; ${remedy}.*; or pass dropUnknownFields: true`);
export const changed = refusal('reading has changed', 'let the schema return it');
export const fallback = refusal('reads like its fallback', 'let the schema accept');
export const replaced = refusal('has taken its place', 'spread the old object');
export const moved = refusal('moves or removes', 'return the value as the schema would');
export const ambiguous = refusal('several spellings', 'let the schema return the stored text');
export const misread = refusal('would not read back', 'let the schema return those fields');
