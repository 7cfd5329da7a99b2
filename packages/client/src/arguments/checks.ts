import { nameOfType } from '@kv/arguments';
import { KvError } from '@kv/errors';

export function checkedBoolean(value: boolean, name: string): boolean {
  if (typeof value === 'boolean') return value;
  throw new TypeError(`${name}: true or false is needed, not ${nameOfType(value)}`);
}

export function checkedText(value: unknown, name: string): string {
  if (typeof value === 'string') return value;
  throw new TypeError(`${name}: a string is needed, not ${nameOfType(value)}`);
}

interface WholeBounds {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

export function checkedWhole(value: number, { name, min, max }: WholeBounds): number {
  if (typeof value !== 'number') throw new TypeError(`${name}: a number is needed, not ${nameOfType(value)}`);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new KvError(
    'invalid-argument',
    `${name}: a whole number from ${min} to ${max} is needed, not ${value}`,
  );
}
