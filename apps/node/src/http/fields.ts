/** Returns a field of a console request as bytes. */
import { TextDecoder } from 'node:util';

import { KvError } from '@kv/errors';

import { unescaped } from './byte-text.js';

export type Field = (name: 'key' | 'value' | 'prefix' | 'after') => Buffer;

/** @throws KvError `invalid-argument` for a body that is not JSON. The returned function throws it for a bad field. */
export function fieldsOf(body: Buffer): Field {
  let fields: Record<string, unknown> | null;
  try {
    fields = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body)) as typeof fields;
  } catch (cause) {
    throw new KvError('invalid-argument', 'expected JSON in UTF-8', { cause });
  }
  return (name) => {
    const text = fields?.[name] ?? (name === 'after' ? '' : undefined);
    // Half of a surrogate pair would be stored as another character.
    if (typeof text !== 'string' || /\p{Surrogate}/u.test(text))
      throw new KvError('invalid-argument', `${name}: expected text`);
    const isEscaped = name === 'after' || (name === 'key' && fields?.['isEscaped'] === true);
    return isEscaped ? unescaped(text, name) : Buffer.from(text);
  };
}
