import { setMaxListeners } from 'node:events';

import { nameOfType } from './bytes.js';

export function checkedSignal(signal: AbortSignal | undefined): AbortSignal | undefined {
  if (signal === undefined) return undefined;
  // Avoid instanceof, because a signal of another realm or of a polyfill works as well.
  if (typeof (signal as Partial<AbortSignal> | null)?.addEventListener === 'function') return signal;
  throw new TypeError(`signal: an AbortSignal is needed, not ${nameOfType(signal)}`);
}

/**
 * Adds an abort listener and lifts the limit on listeners. One signal often serves a thousand operations, and
 * Node would warn of a leak from the eleventh on.
 */
export function listenToMany(signal: AbortSignal, listener: () => void): void {
  if (signal instanceof EventTarget) setMaxListeners(Infinity, signal);
  signal.addEventListener('abort', listener, { once: true });
}
