export function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.round(share * (values.length - 1))]!;
}

/** Median [least–most]. */
export function spread(values: readonly number[]): string {
  const at = (share: number): string => quantile(values, share).toFixed(2);
  return `${at(0.5)} [${at(0)}–${at(1)}]`;
}
