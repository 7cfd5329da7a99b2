export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  const rule = head.map((_, column) => (column === 0 ? '---' : '---:'));
  return [head, rule, ...rows].map(line).join('\n');
}

/** With columns of equal width, as prettier writes a table. The first column is always aligned left. */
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

/** With about three digits that mean something. */
export function figure(value: number): string {
  if (Number.isNaN(value)) return '–';
  if (Math.abs(value) >= 1000) return Math.round(value).toLocaleString('en');
  return Math.abs(value) >= 100
    ? value.toFixed(0)
    : Math.abs(value) >= 10
      ? value.toFixed(1)
      : value.toFixed(2);
}

export function withSpread({
  median,
  least,
  most,
}: {
  readonly median: number;
  readonly least: number;
  readonly most: number;
}): string {
  if (Number.isNaN(median)) return figure(median);
  return `**${figure(median)}** [${figure(least)}–${figure(most)}]`;
}
