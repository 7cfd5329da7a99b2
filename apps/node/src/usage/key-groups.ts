/** Adds the estimates of a sample up, by key and by prefix. */
import type { KeyName } from '@kv/watch';

import { listedNamesMax } from '../limits.js';
import type { Estimate } from './key-sample.js';

export interface KeyGroup {
  /** The key or the prefix that the members share. */
  readonly name: KeyName;
  readonly members: readonly Estimate[];
  readonly count: number;
  readonly size: number;
  readonly markedSize: number;
}

/** A prefix within another one is listed only if it has this share of the whole. Otherwise ids in keys would flood the list. */
const innerShareMin = 0.05;

const depthMax = 5;

/** Fewer members than this may be in the sample by chance, and their weights say nothing about their group. */
const sampledMembersMin = 3;

export function groupOf(name: KeyName, members: readonly Estimate[]): KeyGroup {
  let count = 0;
  let size = 0;
  let markedSize = 0;
  for (const member of members) {
    count += member.weight;
    size += member.weight * member.size;
    if (member.isMarked) markedSize += member.weight * member.size;
  }
  return { name, members, count, size, markedSize };
}

/** Returns the largest prefixes within a group that end in `:` or `/`. Each is followed by the largest within it. */
export function largestPrefixes(whole: KeyGroup): KeyGroup[] {
  const within = ({ name, members }: KeyGroup, depth: number): KeyGroup[] =>
    largestGroups(members, (key) => nextPrefix(key, name.length))
      .filter(({ size }) => depth === 1 || size >= innerShareMin * whole.size)
      .flatMap((group) => [group, ...(depth < depthMax ? within(group, depth + 1) : [])]);
  return within(whole, 1);
}

/** @param nameOf returns the name of a key's group, or undefined if it has none */
export function largestGroups(
  estimates: readonly Estimate[],
  nameOf: (key: KeyName) => KeyName | undefined,
): KeyGroup[] {
  const groups = new Map<KeyName, Estimate[]>();
  for (const estimate of estimates) {
    const name = nameOf(estimate.key);
    if (name === undefined) continue;
    if (groups.has(name)) groups.get(name)!.push(estimate);
    else groups.set(name, [estimate]);
  }
  return [...groups]
    .filter(
      ([, members]) => members.length >= sampledMembersMin || members.some(({ weight }) => weight === 1),
    )
    .map(([name, members]) => groupOf(name, members))
    .sort((a, b) => b.size - a.size)
    .slice(0, listedNamesMax);
}

function nextPrefix(key: KeyName, from: number): KeyName | undefined {
  const separator = key.slice(from).search(/[:/]/);
  return separator < 0 ? undefined : key.slice(0, from + separator + 1);
}
