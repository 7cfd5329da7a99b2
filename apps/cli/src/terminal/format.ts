import { printable } from '../bytes.js';

export { formatBytes, formatDuration, formatShare, formatTime } from '@kv/doctor';

/** Escapes text from a node, so that it is safe to print on a terminal. */
export function shown(text: string): string {
  return printable(Buffer.from(text));
}

/** Formats a count with its noun, as in `1 record` or `2 records`. */
export function counted(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? '' : 's'}`;
}
