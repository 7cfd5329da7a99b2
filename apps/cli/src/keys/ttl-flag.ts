import { wholeNumber } from '@kv/cli-core/whole-number';
import { InvalidArgumentError } from 'commander';

/** Parses `--ttl-ms`. It refuses 0, because a script that computes the time that is left does not mean "for ever". */
export function parseTtlMs(text: string): number {
  if (/^0+$/.test(text))
    throw new InvalidArgumentError('At least 1 is needed. For no expiry, leave the flag out.');
  return wholeNumber({ min: 1 })(text);
}
