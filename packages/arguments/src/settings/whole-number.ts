export interface WholeRange {
  readonly min: number;
  readonly max?: number;
}

/** Parses decimal digits. Returns undefined for any other text, and for a number outside the range. */
export function parseWholeNumber(text: string, { min, max = Infinity }: WholeRange): number | undefined {
  const number = /^\d+$/.test(text) ? Number(text) : NaN;
  return Number.isSafeInteger(number) && number >= min && number <= max ? number : undefined;
}
