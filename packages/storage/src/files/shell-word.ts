/** Quotes a path for a command that an error message advises, if a shell would split or expand it. */
export function shellWord(path: string): string {
  return /^[\w./:@-]+$/.test(path) ? path : `'${path.replaceAll("'", String.raw`'\''`)}'`;
}
