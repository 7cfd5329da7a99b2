/** Figures go to standard output and progress goes to standard error, so that a report can be redirected to a file. */
import { median, quantile, ratios } from './statistics.js';

export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function progress(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Prints the first side divided by the second, round by round, and the median of each side. */
export function printRatio(
  title: string,
  [ours, theirs]: readonly [readonly number[], readonly number[]],
  format = (rate: number) => `${Math.round(rate)} a second`,
): void {
  const at = (share: number): string => quantile(ratios(ours, theirs), share).toFixed(2);
  const medians = `${format(median(ours))} and ${format(median(theirs))}`;
  print(`${title}: ${at(0.5)} (quartiles ${at(0.25)}–${at(0.75)}; ${medians})`);
}

/** Formats the values as `median [least–most]`. */
export function formatSpread(values: readonly number[]): string {
  const at = (share: number): string => quantile(values, share).toFixed(2);
  return `${at(0.5)} [${at(0)}–${at(1)}]`;
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

/** Formats a Markdown table as prettier does. The first column is always aligned left. */
export function alignedTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  alignment: 'left' | 'right' = 'right',
): string {
  const widths = head.map((_, column) => Math.max(3, ...[head, ...rows].map((row) => row[column]!.length)));
  const isRight = (column: number): boolean => column > 0 && alignment === 'right';
  const rule = widths.map((width, column) => (isRight(column) ? ':' : '').padStart(width, '-'));
  const padded = (cell: string, column: number): string =>
    isRight(column) ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!);
  return [head, rule, ...rows].map((row) => `| ${row.map(padded).join(' | ')} |`).join('\n');
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
