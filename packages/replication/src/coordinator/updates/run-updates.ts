/** Runs the functions of a batch in order, each on the state that the one before has left (rule *Accept*). */
import { type KvError, toKvError } from '@kv/errors';
import { compareVersions, type Version } from '@kv/hlc';

import type { Decisions } from '../../quorum/decisions.js';
import {
  type AppliedStep,
  type KeyState,
  type Step,
  traitsOf,
  type Update,
  type UpdateRequest,
  type UpdateResult,
} from '../../quorum/update.js';

export interface Run<Caller> {
  /** The state after the last update. */
  readonly state: KeyState;
  /** An update that fails has changed nothing. One that `waits` has met the intent of `state` (rule *Blocked keys*). */
  readonly results: ReadonlyMap<Caller, UpdateResult | KvError | 'waits'>;
  /** The steps that changed the state, in order. */
  readonly changes: readonly AppliedStep<Caller>[];
}

type Functions = Pick<Decisions, 'applyUpdate' | 'waitsForIntent'>;

export function runUpdates<Caller extends { readonly request: UpdateRequest }>(
  base: KeyState,
  steps: readonly Step<Caller>[],
  { applyUpdate, waitsForIntent }: Functions,
): Run<Caller> {
  const results = new Map<Caller, UpdateResult | KvError | 'waits'>();
  const changes = [];
  let state = base;
  for (const { caller, version } of steps) {
    const { update } = caller.request;
    if (waitsForIntent(update, state)) {
      results.set(caller, 'waits');
      continue;
    }
    try {
      const after = applyUpdate(update, state, version);
      results.set(caller, { before: state, after });
      if (after === undefined) continue;
      changes.push({ caller, version, before: state, after });
      state = after;
    } catch (error) {
      results.set(caller, toKvError(error));
    }
  }
  return { state, results, changes };
}

/** Returns whether the update, run by itself, would change this state. */
export function wouldChange(update: Update, state: KeyState, functions: Functions): boolean {
  try {
    return (
      !functions.waitsForIntent(update, state) &&
      functions.applyUpdate(update, state, state.version) !== undefined
    );
  } catch {
    return false;
  }
}

/**
 * Works like `runUpdates`, with the ballot as the version of the last change. A record whose version is not its stamp is a renewal,
 * and passes the memory limit. Otherwise new data could pass it too, behind any update that changes nothing.
 */
export function runUpdatesUpTo<Caller extends { readonly request: UpdateRequest }>(
  ballot: Version,
  base: KeyState,
  steps: readonly Step<Caller>[],
  functions: Functions,
): Run<Caller> {
  const run = runUpdates(base, steps, functions);
  const last = run.changes.at(-1);
  if (last === undefined || last.version === ballot) return run;
  const raised = steps.map((step) => (step.caller === last.caller ? { ...step, version: ballot } : step));
  return runUpdates(base, raised, functions);
}

/** Checks the changes of a run before any owner can store them. */
export function assertChanges(
  { changes }: Run<{ readonly request: UpdateRequest }>,
  ballot: Version,
  { assert }: Decisions,
): void {
  for (const { caller, before, after } of changes) {
    const { version } = after.intent?.after ?? after;
    const rise = compareVersions(version, before.version);
    const isSettle = traitsOf(caller.request).atIntent === 'ends';
    assert(isSettle ? rise >= 0 : rise > 0, 'the versions of a key rise');
    assert(compareVersions(version, ballot) <= 0, 'no version is above its ballot');
    assert(isSettle === (before.intent !== undefined), 'only a settle changes a key that has an intent');
  }
}
