import { expect, it } from '@jest/globals';

import { formatBytes, formatDuration } from './units.js';

it('shows a duration in its two largest units, and in milliseconds below a second', () => {
  expect([350.5, 1_400, 90_000, 90_000_000].map(formatDuration)).toEqual(['350ms', '1s', '1m 30s', '1d 1h']);
});

it('shows whole bytes, and one decimal of larger units', () => {
  expect([0, 12.6, 1_536, 2 ** 50].map(formatBytes)).toEqual(['0 B', '13 B', '1.5 KiB', '1024.0 TiB']);
});
