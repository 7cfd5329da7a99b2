import { expect } from '@jest/globals';

/** Matches the outcome of a `kv export` to standard output that is of one moment. */
export const ofOneMoment: Record<string, unknown> = {
  exitCode: 0,
  stderr: expect.stringMatching(/^moment \S+Z\nexported \d+\n$/),
};

/** Matches the outcome of a `kv export` to standard output that went on as a scan. The reason is a regular expression. */
export function withWarning(reason: string): Record<string, unknown> {
  const lines = `^warning: this export is not a snapshot: .*${reason}.*\nexported \\d+\n$`;
  return { exitCode: 0, stderr: expect.stringMatching(lines) };
}

export function recordsIn(ndjson: string): { readonly key: string; readonly value: string }[] {
  return (ndjson.match(/.+/g) ?? []).map((line) => JSON.parse(line) as { key: string; value: string });
}

export function sortedKeysIn(ndjson: string): string[] {
  return recordsIn(ndjson)
    .map(({ key }) => key)
    .sort();
}
