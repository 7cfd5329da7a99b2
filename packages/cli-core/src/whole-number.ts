import { parseWholeNumber, type WholeRange } from '@kv/arguments';
import { InvalidArgumentError } from 'commander';

/** Makes a parser for commander, which adds the option's name to the error. */
export function wholeNumber(range: WholeRange): (text: string) => number {
  const { min, max } = range;
  const bounds = max === undefined ? `of at least ${min}` : `from ${min} to ${max}`;
  return (text) => {
    const number = parseWholeNumber(text, range);
    if (number === undefined) throw new InvalidArgumentError(`A whole number ${bounds} is needed.`);
    return number;
  };
}
