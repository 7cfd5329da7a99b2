import type { Evidence, History, WatchedEvent } from '../../src/checkers/index.js';
import { history, type Told, v } from './story.js';

/** Short words for what one watch of the key of `story.ts` tells. */

export function put(endedMs: number, value: string, version: number): WatchedEvent {
  const entry = { value, version: v(version) };
  return { kind: 'change', key: 'k', entry, level: 'quorum', beganMs: 0, endedMs };
}

export function gone(endedMs: number): WatchedEvent {
  return { kind: 'change', key: 'k', entry: undefined, level: 'quorum', beganMs: 0, endedMs };
}

export function synced(vouchedMs: number, endedMs: number): WatchedEvent {
  return { kind: 'synced', vouchedMs, endedMs };
}

export function stale(endedMs: number): WatchedEvent {
  return { kind: 'stale', endedMs };
}

export function watched(
  operations: readonly Told[],
  events: readonly WatchedEvent[],
  { prefix = '', ...evidence }: Evidence & { readonly prefix?: string } = {},
): History {
  const watch = { id: 0, client: 3, keys: { prefix }, beganMs: 0, events, lastsToEnd: true };
  return { ...history(operations, evidence), watches: [watch], expiryToleranceMs: 0 };
}
