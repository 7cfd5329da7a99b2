/** What an atomic read has seen of one key, and the pure decisions of the rules *Atomic reads* and *Single round*. */
import { compareVersions, type Version } from '@kv/hlc';
import { headMatches, type RecordHead } from '@kv/storage';

import type { ReadAnswers } from '../../messages/answers.js';
import { isAbove } from '../../quorum/newest-record.js';

export interface KeyToRead {
  readonly key: Uint8Array;
  /** A version leaves the value out only if the key has that version. */
  readonly omitsValue: boolean | { readonly timestamp: number; readonly node: number };
}

/** The result of a strong read. */
export interface Sighting {
  /** The value is undefined if the key is absent, or if the value is left out. */
  readonly value: Uint8Array | undefined;
  /** The size is undefined if the key is absent. */
  readonly valueBytes: number | undefined;
  /** The version of an absent key is that of its tombstone, or else the purge floor (rule *Confirm*). */
  readonly version: Version;
  readonly expiresAtMs: number;
  /** The record on which a quorum has agreed, if it is known. A later round recognizes it by its head. */
  readonly record: RecordHead | undefined;
}

/** The answers of one owner. The one about the key at `index` lies at `first + index`. */
export interface Column {
  readonly member: number;
  readonly answers: ReadAnswers;
  readonly first: number;
}

export function absence(version: Version, record?: RecordHead): Sighting {
  return { value: undefined, valueBytes: undefined, version, expiresAtMs: 0, record };
}

/** A version never returns, so a key that has the same in two rounds had it all the time in between. */
export function isSameVersion(before: Sighting, now: Sighting): boolean {
  return compareVersions(before.version, now.version) === 0;
}

/** Returns whether this owner shows the same record as the first, or like it none. */
export function showsSame(
  { answers, first }: Column,
  index: number,
  record: RecordHead | undefined,
): boolean {
  return record === undefined ? answers.isAbsent(first + index) : answers.shows(first + index, record);
}

/** The local replica looks while it is being asked, and so before any other owner does. */
export function askOwnFirst(askOwn: () => void, askOthers: () => Promise<unknown>): void {
  askOwn();
  void askOthers();
}

/** Returns whether the own copy is still the one that was shown, with no promise above it. */
export function isUnchanged(
  shown: RecordHead | undefined,
  copy: RecordHead | undefined,
  promise: Version | undefined,
): boolean {
  if (promise !== undefined && isAbove(promise, copy)) return false;
  return shown === undefined || copy === undefined ? shown === copy : headMatches(shown, copy.bytes, 0);
}
