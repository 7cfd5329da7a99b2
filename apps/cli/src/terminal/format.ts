import { printable } from '../bytes.js';

export { formatBytes, formatDuration, formatShare, formatTime } from '@kv/doctor';

/** Escapes text from a node, so that it is safe to print on a terminal. */
export function shown(text: string): string {
  return printable(Buffer.from(text));
}
