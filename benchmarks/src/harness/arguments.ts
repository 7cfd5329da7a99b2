/** These functions parse the values of flags for commander. */
import { InvalidArgumentError } from 'commander';

export function wholeNumber(value: string): number {
  if (!/^[1-9]\d{0,8}$/.test(value)) throw new InvalidArgumentError('a whole number from 1 is expected.');
  return Number(value);
}

export function wholeNumbers(value: string, before?: readonly number[]): readonly number[] {
  return [...(before ?? []), wholeNumber(value)];
}

/** Parses names with commas between them. */
export function listOf<Name extends string>(names: readonly Name[]): (value: string) => readonly Name[] {
  return (value) => {
    const given = value.split(',');
    const isName = (name: string): name is Name => names.some((other) => other === name);
    if (!given.every(isName)) throw new InvalidArgumentError(`a list of ${names.join(', ')} is expected.`);
    return given;
  };
}
