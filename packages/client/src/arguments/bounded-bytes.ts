import { KvError } from '@kv/errors';

import { keyBytesMax, valueBytesMax } from '../limits.js';
import { type AnyEncoding, asBuffer, type Codec, codecOf, type Encodable } from './encoding.js';

/** Encodes a key, and checks that it has 1 to 1,024 bytes. */
export function keyBytes<K extends AnyEncoding>(codec: Codec<K>, key: Encodable<K>): Buffer {
  const bytes = codec.encode(key, 'key');
  if (bytes.length > 0) return bounded(bytes, { subject: 'key', max: keyBytesMax });
  throw new KvError('invalid-argument', 'the key is empty');
}

/** Encodes a value, and checks that it has at most 8 MiB. */
export function valueBytes<V extends AnyEncoding>(codec: Codec<V>, value: Encodable<V>): Buffer {
  return bounded(codec.encode(value, 'value'), { subject: 'value', max: valueBytesMax });
}

const prefixes = codecOf('prefix', 'binary');

/** Encodes a prefix, which is text or bytes whatever the key encoding. An empty prefix matches all keys. */
export function prefixBytes(prefix: string | Uint8Array): Buffer {
  return bounded(prefixes.encode(prefix, 'prefix'), { subject: 'prefix', max: keyBytesMax });
}

function bounded(
  bytes: Uint8Array,
  { subject, max }: { readonly subject: string; readonly max: number },
): Buffer {
  if (bytes.length <= max) return asBuffer(bytes);
  throw new KvError('invalid-argument', `the ${subject} has ${bytes.length} bytes, ${max} are allowed`);
}
