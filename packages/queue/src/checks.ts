import { nameOfType, refused } from '@kv/arguments';

/** Checks a number, unless it is left out. */
export function checkNumber(
  name: string,
  value: number | undefined,
  { min, max, isWhole = false }: { readonly min: number; readonly max: number; readonly isWhole?: boolean },
): void {
  if (value === undefined) return;
  checkType(name, value, 'number');
  if (value >= min && value <= max && (!isWhole || Number.isInteger(value))) return;
  throw refused(`${name}: a ${isWhole ? 'whole ' : ''}number from ${min} to ${max} is needed, not ${value}`);
}

export function checkType(name: string, value: unknown, type: 'function' | 'number' | 'string'): void {
  if (typeof value !== type) throw new TypeError(`${name}: a ${type} is needed, not ${nameOfType(value)}`);
}
