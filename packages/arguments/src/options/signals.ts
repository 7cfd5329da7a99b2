import { setMaxListeners } from 'node:events';

import { nameOfType } from '../encoding/bytes.js';

export function checkedSignal(signal: AbortSignal | undefined): AbortSignal | undefined {
  if (signal === undefined) return undefined;
  // Avoid instanceof, because a signal of another realm or of a polyfill works as well.
  if (typeof (signal as Partial<AbortSignal> | null)?.addEventListener === 'function') return signal;
  throw new TypeError(`signal: an AbortSignal is needed, not ${nameOfType(signal)}`);
}

/** Works like the signal's own method, which the jsdom of jest 29 lacks. */
export function throwIfAborted(signal: AbortSignal): void {
  if (signal.aborted) throw signal.reason;
}

/** Adds an abort listener to a signal that may have many. */
export function listenToMany(signal: AbortSignal, listener: () => void): void {
  allowManyListeners(signal);
  signal.addEventListener('abort', listener, { once: true });
}

/** One signal often serves a thousand operations, and Node would warn of a leak from the eleventh listener on. */
export function allowManyListeners(signal: AbortSignal): void {
  try {
    if (signal instanceof AbortSignal) setMaxListeners(Infinity, signal);
  } catch {
    // Under jsdom the global AbortSignal may not be Node's. Node refuses such a signal, which has no limit anyway.
  }
}
