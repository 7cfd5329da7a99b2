import { escapeControls } from '@kv/errors';
import { withoutSecrets } from '@kv/streams';

export { formatBytes, formatDuration } from './units.js';

export function formatShare(part: number, whole: number): string {
  return `${Math.round((100 * part) / Math.max(1, whole))} %`;
}

export function formatTime(unixMs: number): string {
  return new Date(unixMs).toISOString();
}

export function formatPercent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

/** Returns the error's message without its code, for places where the code would add nothing. */
export function messageOf(error: unknown): string {
  // A line feed in the name of a file would begin a line that looks like another message.
  return escapeControls(withoutSecrets(Error.isError(error) ? error.message : String(error)));
}
