/**
 * Specifies how an update must change an entry. This is the checkers' own specification, and
 * shares no code with a node.
 */
import { isSameVersion } from '../version-order.js';
import { ownTtlMs } from './plain-operations.js';
import type { KeyState, Try, UpdateOperation, UpdateRequest } from './update-history.js';

type Found = Pick<KeyState, 'value' | 'version'> | undefined;

/** Whether the update changes a key in this state. */
export function appliesTo(request: UpdateRequest, found: Found): boolean {
  const entry = found?.value === undefined ? undefined : found;
  switch (request.kind) {
    case 'put':
    case 'delete':
      if (request.expected === 'absent') return entry === undefined;
      if (request.expected === 'present') return entry !== undefined;
      if ('value' in request.expected) return entry?.value === request.expected.value;
      return entry !== undefined && isSameVersion(entry.version, request.expected);
    case 'increment':
      return counterOf(entry?.value) !== undefined;
    case 'touch':
      return entry !== undefined;
  }
}

/** Returns why this try is not what the update asked for, or undefined if it is. */
export function wrongTry(update: UpdateOperation, tried: Try): string | undefined {
  const { before, after } = tried;
  if (!appliesTo(update.request, before)) return 'applied though its condition did not hold';
  if (after.value !== valueAfter(update.request, before?.value)) return 'wrote another value than it should';
  if (after.value === undefined) return undefined;
  const ttlMs = ownTtlMs(update, tried);
  const isRight =
    ttlMs === undefined
      ? after.expiresAtMs === before?.expiresAtMs
      : (after.expiresAtMs === 0) === (ttlMs === 0);
  return isRight ? undefined : 'wrote another expiry than it should';
}

/** Parses a counter. An absent key counts as 0, and a value that is not an integer gives undefined. */
export function counterOf(value: string | undefined): bigint | undefined {
  if (value === undefined) return 0n;
  return /^-?\d+$/.test(value) ? BigInt(value) : undefined;
}

function valueAfter(request: UpdateRequest, before: string | undefined): string | undefined {
  switch (request.kind) {
    case 'put':
      return request.value;
    case 'delete':
      return undefined;
    case 'increment':
      return String(counterOf(before)! + request.by);
    case 'touch':
      return before;
  }
}
