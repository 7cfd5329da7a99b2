const whole = new Intl.NumberFormat('en');
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

export const formatCount = (count: number): string => whole.format(count);
export const formatCompact = (amount: number): string => compact.format(amount);
export const formatTime = (unixMs: number): string => new Date(unixMs).toLocaleString();

export function formatBytes(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]!}`;
}

export function formatDuration(durationMs: number): string {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000 });
  const [unit, unitMs] = units.find(([, each]) => durationMs >= 2 * each) ?? ['ms', 1];
  return `${Math.floor(durationMs / unitMs)} ${unit}`;
}

/** Steps of the golden ratio keep neighbours apart, however many there are. Red is left to nodes that are down. */
export function colorOf(member: number): string {
  return `oklch(${member % 2 === 0 ? 78 : 62}% 0.13 ${70 + 250 * ((0.12 + member * 0.618) % 1)})`;
}
