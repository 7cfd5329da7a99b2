/** Reads the fields of a console request. Each function throws a KvError `invalid-argument` for a bad field. */
import { TextDecoder } from 'node:util';

import { valueFrom, type ValueText } from '@kv/console';
import { KvError } from '@kv/errors';
import type { Version } from '@kv/proto';
import { ttlMsMax } from '@kv/replication';

import { asBuffer } from '../messages/wire-bytes.js';

export type Fields = Readonly<Record<string, unknown>>;

export function fieldsOf(body: Buffer): Fields {
  try {
    return (JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body)) as Fields | null) ?? {};
  } catch (cause) {
    throw new KvError('invalid-argument', 'expected JSON in UTF-8', { cause });
  }
}

export function textIn(fields: Fields, name: string): string {
  const text = fields[name];
  // Half of a surrogate pair would be stored as another character.
  if (typeof text !== 'string' || /\p{Surrogate}/u.test(text)) throw expected(name, 'text');
  return text;
}

export function prefixIn(fields: Fields): Buffer {
  return nameIn(fields, 'prefix');
}

export function keyIn(fields: Fields): Buffer {
  return nameIn(fields, 'key');
}

/** Returns the key after which a page begins, which is empty for the first page. */
export function afterIn(fields: Fields): Buffer {
  return bytesOf({ text: textIn({ after: '', ...fields }, 'after'), encoding: 'escaped' }, 'after');
}

export function valueIn(fields: Fields): Buffer {
  const { encoding = 'plain' } = fields;
  if (encoding !== 'plain' && encoding !== 'escaped' && encoding !== 'base64')
    throw expected('encoding', 'plain, escaped or base64');
  return bytesOf({ text: textIn(fields, 'text'), encoding }, 'value');
}

/** Returns the condition of a write that needs the key to exist. */
export function conditionIn(fields: Fields): { readonly ifVersion?: Version; readonly ifPresent?: true } {
  if (fields['ifVersion'] === '*') return { ifPresent: true };
  const [, timestamp, node] = /^(\d{1,16})-(\d{1,10})$/.exec(textIn(fields, 'ifVersion')) ?? [];
  const version = { timestamp: Number(timestamp), node: Number(node) };
  if (!Number.isSafeInteger(version.timestamp) || version.node >= 2 ** 32)
    throw expected('ifVersion', 'a version');
  return { ifVersion: version };
}

export function ttlMsIn({ ttlMs }: Fields): number | undefined {
  if (typeof ttlMs === 'number' && ttlMs > ttlMsMax) {
    const days = Math.floor(ttlMsMax / 86_400_000).toLocaleString('en');
    throw new KvError('invalid-argument', `the expiry is too long: the limit is ${days} days`);
  }
  if (ttlMs !== undefined && !Number.isSafeInteger(ttlMs)) throw expected('ttlMs', 'a whole number');
  return ttlMs as number | undefined;
}

function nameIn(fields: Fields, name: 'key' | 'prefix'): Buffer {
  const encoding = fields['isEscaped'] === true ? 'escaped' : 'plain';
  return bytesOf({ text: textIn(fields, name), encoding }, name);
}

function bytesOf(text: ValueText, name: string): Buffer {
  try {
    return asBuffer(valueFrom(text));
  } catch (cause) {
    throw new KvError('invalid-argument', `${name}: ${(cause as SyntaxError).message}`, { cause });
  }
}

function expected(name: string, what: string): KvError {
  return new KvError('invalid-argument', `${name}: expected ${what}`);
}
