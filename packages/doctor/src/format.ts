import { isNativeError } from 'node:util/types';

import { escapeControls } from '@kv/errors';
import { withoutSecrets } from '@kv/streams';

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let amount = bytes;
  let unit = 0;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? amount : amount.toFixed(1)} ${units[unit] ?? ''}`;
}

export function formatShare(part: number, whole: number): string {
  return `${Math.round((100 * part) / Math.max(1, whole))} %`;
}

export function formatDuration(durationMs: number): string {
  const seconds = Math.floor(durationMs / 1000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([amount]) => amount > 0);
  if (first === -1) return '0s';
  return parts
    .slice(first, first + 2)
    .map(([amount, unit]) => `${amount}${unit}`)
    .join(' ');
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
  return escapeControls(withoutSecrets(isNativeError(error) ? error.message : String(error)));
}
