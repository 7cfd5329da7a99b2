/** These functions parse the values of flags for commander. */
import { wholeNumber as wholeNumberIn } from '@kv/cli-core/whole-number';
import { InvalidArgumentError } from 'commander';

export const wholeNumber = wholeNumberIn({ min: 1 });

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
