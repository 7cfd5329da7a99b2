/** Runs the encoding of typed values as a store does. Stored values go in and come out as parsed JSON. */
import { type StandardSchema, typedCodec } from '@kv/arguments';

export type Fields = Record<string, unknown>;

export function read(schema: StandardSchema, stored: unknown): unknown {
  const bytes = Buffer.from(JSON.stringify(stored));
  return typedCodec(schema).decode(bytes, 0, bytes.length, 'value');
}

export function put(schema: StandardSchema, given: unknown): unknown {
  return JSON.parse(typedCodec(schema).plain(given, 'value') as string);
}

export function update(schema: StandardSchema, stored: unknown, change: (old: Fields) => unknown): unknown {
  const codec = typedCodec(schema);
  const bytes = Buffer.from(JSON.stringify(stored));
  const next = change(codec.decodeToChange!(bytes) as Fields);
  return JSON.parse(codec.plain(next, 'value', { bytes, dropUnknownFields: false }) as string);
}
