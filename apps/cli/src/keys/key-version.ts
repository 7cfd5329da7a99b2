import type { Version } from '@kv/client';
import { InvalidArgumentError, Option } from 'commander';

export function formatVersion({ timestamp, node }: Version): string {
  return `${timestamp}-${node}`;
}

export function ifVersionOption(): Option {
  return new Option(
    '--if-version <VERSION>',
    'write only if KEY has this version, as put and get --with-version print it; otherwise exit code 4',
  ).argParser(parseVersion);
}

/** Reads both forms in which versions are printed: that of `formatVersion`, and the object in the output of `--json`. */
export function parseVersion(text: string): Version {
  const [, timestamp, node] = /^(\d+)-(\d+)$/.exec(text) ?? [];
  const version =
    timestamp === undefined ? jsonOf(text) : { timestamp: Number(timestamp), node: Number(node) };
  if (Number.isSafeInteger(version?.timestamp) && Number.isSafeInteger(version?.node))
    return version as Version;
  throw new InvalidArgumentError(
    'A version is needed, such as 901943132160000-65537; kv get --with-version KEY prints it.',
  );
}

function jsonOf(text: string): Partial<Version> | null {
  try {
    return JSON.parse(text) as Partial<Version> | null;
  } catch {
    return null;
  }
}
