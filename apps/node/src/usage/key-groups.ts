/** Adds the estimates of a sample up, by key and by prefix, and chooses the groups to list. */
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

const separators = /[:/]/;

/** Fewer members than this may be in the sample by chance, and their weights say nothing about their group. */
const sampledMembersMin = 3;

/**
 * The margin of an estimate. With it, 47 sampled keys prove half of their estimate. A sample has room for
 * only 200 groups of half that size, and in 99 of 100 samples none of them is hit so often.
 */
const standardDeviations = 4;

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

/**
 * Returns the largest prefixes within a group that end in `:` or `/`. Each is followed by the largest within
 * it.
 *
 * @param threshold the sample's threshold, by which the noise is judged. With 0, the estimates are taken as
 * they are.
 */
export function largestPrefixes(whole: KeyGroup, threshold = 0): KeyGroup[] {
  const within = (outer: KeyGroup, depth: number): KeyGroup[] =>
    listedOf(rankedPrefixes(outer), threshold)
      .filter(({ size }) => depth === 1 || size >= innerShareMin * whole.size)
      .flatMap((group) => [group, ...(depth < depthMax ? within(group, depth + 1) : [])]);
  return within(whole, 1);
}

/**
 * Returns how large a prefix can be that `largestPrefixes` has left out, down to this depth. It returns
 * undefined if the sample is exact, or has no other prefix there.
 */
export function unlistedSizeMax(
  whole: KeyGroup,
  listed: readonly KeyGroup[],
  { threshold, depth = depthMax }: { readonly threshold: number; readonly depth?: number },
): number | undefined {
  if (threshold === 0) return undefined;
  const names = new Set(listed.map(({ name }) => name));
  const depthOf = ({ name }: KeyGroup): number => name.slice(whole.name.length).split(separators).length - 1;
  const outer = [whole, ...listed].filter((group) => depthOf(group) < depth);
  const unlisted = outer.flatMap(rankedPrefixes).filter(({ name }) => !names.has(name));
  if (unlisted.length === 0) return undefined;
  return Math.ceil(unlisted.reduce((max, group) => Math.max(max, sizeRangeOf(group, threshold).max), 0));
}

export function largestKeys({ members }: KeyGroup): KeyGroup[] {
  return listedOf(
    rankedGroups(members, (key) => key),
    0,
  );
}

/**
 * Chooses the groups to list. Among thousands of equal groups, the first ten are merely those that the sample
 * hit most often, and their estimates are several times too large. So a group must surely have half its
 * estimate, or surely be as large as the first group for which the list has no room. If the list has room for
 * all, luck has chosen none, and the second always holds.
 */
function listedOf(ranked: readonly KeyGroup[], threshold: number): KeyGroup[] {
  const runnerUpSize = ranked[listedNamesMax]?.size ?? 0;
  return ranked
    .slice(0, listedNamesMax)
    .filter(
      ({ members }) => members.length >= sampledMembersMin || members.some(({ weight }) => weight === 1),
    )
    .filter((group) => sizeRangeOf(group, threshold).min >= Math.min(group.size / 2, runnerUpSize));
}

/**
 * Returns the range in which a group's true size lies. The sampled members themselves are certain, and the
 * rest is inferred.
 * In units of the threshold, that rest varies at most as a Poisson count does, whose square root has a
 * standard deviation of 1/2.
 * The upper end adds one unit, because a count of 0 does not prove that there is nothing.
 */
function sizeRangeOf({ members, size }: KeyGroup, threshold: number): { min: number; max: number } {
  const seenSize = members.reduce((sum, member) => sum + member.size, 0);
  const inferredSize = size - seenSize;
  const margin = (standardDeviations / 2) * Math.sqrt(threshold);
  return {
    min: seenSize + Math.max(0, Math.sqrt(inferredSize) - margin) ** 2,
    max: seenSize + (Math.sqrt(inferredSize + threshold) + margin) ** 2,
  };
}

function rankedPrefixes({ name, members }: KeyGroup): KeyGroup[] {
  return rankedGroups(members, (key) => nextPrefix(key, name.length));
}

/** @param nameOf returns the name of a key's group, or undefined if it has none */
function rankedGroups(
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
  return [...groups].map(([name, members]) => groupOf(name, members)).sort((a, b) => b.size - a.size);
}

function nextPrefix(key: KeyName, from: number): KeyName | undefined {
  const separator = key.slice(from).search(separators);
  return separator < 0 ? undefined : key.slice(0, from + separator + 1);
}
