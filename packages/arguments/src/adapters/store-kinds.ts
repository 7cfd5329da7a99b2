/** The differences between a client and an embedded store that code which runs on both has to know. */
import { Buffer } from 'node:buffer';

import { isBytes, nameOfType } from '../encoding/bytes.js';

/** Returns true for a client or one of its namespaces, and false for an embedded store. */
export function isClient(store: object): boolean {
  return 'getMetadata' in store;
}

/** Returns a key or a value that was put as text. A store whose encoding is `binary` gives bytes for it. */
export function textOf(stored: unknown): string {
  return isBytes(stored) ? Buffer.from(stored).toString() : (stored as string);
}

/** Describes what was given in place of a store, for an error message. */
export function nameOfStore(given: unknown): string {
  return given instanceof Promise ? 'a promise: await it' : nameOfType(given);
}
