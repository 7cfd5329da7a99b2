import { Buffer } from 'node:buffer';

import { KvError } from '@kv/errors';

import { nameOfType } from '../encoding/bytes.js';
import { namespacePrefixBytesMax } from '../limits.js';

/**
 * Checks the names of a namespace, and returns its prefix: that of the outer namespace, and then each name
 * with a colon after it.
 */
export function prefixOfNames(outer: string, names: readonly unknown[]): string {
  const prefix = outer + names.map((name) => `${checkedName(name)}:`).join('');
  const bytes = Buffer.byteLength(prefix);
  if (bytes <= namespacePrefixBytesMax) return prefix;
  throw new KvError(
    'invalid-argument',
    `namespace: the prefix has ${bytes} bytes, ${namespacePrefixBytesMax} are allowed`,
  );
}

function checkedName(name: unknown): string | number {
  if (typeof name === 'number') {
    if (Number.isSafeInteger(name)) return name;
    throw new KvError('invalid-argument', `namespace: a number must be a safe integer, not ${name}`);
  }
  if (name === undefined || name === null)
    throw new TypeError(`namespace: a name is ${nameOfType(name)}; ${checkAdvice}`);
  if (typeof name !== 'string')
    throw new TypeError(`namespace: a string or an integer is needed, not ${nameOfType(name)}`);
  if (name === '') throw new KvError('invalid-argument', `namespace: a name is empty; ${checkAdvice}`);
  if (name.includes(':'))
    throw new KvError(
      'invalid-argument',
      `namespace: a name has a colon; pass each name by itself, and escape an id ${example}`,
    );
  return name;
}

const example = "as in namespace('tenant', encodeURIComponent(id))";
/**
 * The check comes first, because `encodeURIComponent` turns every missing id into the one name "undefined".
 */
const checkAdvice = `check that the id is set, and only then escape it ${example}`;
