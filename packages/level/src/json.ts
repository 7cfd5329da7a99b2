import { bytesOf, codecs } from '@kv/arguments';

import { bufferOf } from './store.js';

/**
 * This encoding refuses values that JSON cannot hold, as `@kv/storage` does. Level's own `json` encoding
 * would write `{}` or `null` for them.
 */
const json = {
  name: 'json',
  format: 'buffer',
  encode: (value: unknown) => bufferOf(bytesOf(codecs.json.plain(value, 'value'), 'value')),
  decode: (bytes: Buffer) => JSON.parse(String(bytes)) as unknown,
} as const;

interface EncodingOptions {
  readonly keyEncoding?: unknown;
  readonly valueEncoding?: unknown;
}

/** Methods of abstract-level that its types leave out. */
interface Database {
  valueEncoding(encoding: unknown): unknown;
  _sublevel(name: unknown, options: EncodingOptions): Database;
}

/** Replaces `json` in a constructor's options, which set the encodings before `useJson` can run. */
export function withJson<Options extends EncodingOptions>(options: Options): Options {
  return {
    ...options,
    ...(options.keyEncoding === 'json' ? { keyEncoding: json } : {}),
    ...(options.valueEncoding === 'json' ? { valueEncoding: json } : {}),
  };
}

/** Makes the name `json` refer to the strict encoding, also in single operations and in sublevels. */
export function useJson<Given extends object>(given: Given): Given {
  const database = given as unknown as Database;
  database.valueEncoding(json);
  const create = database._sublevel.bind(database);
  database._sublevel = (name, options) => useJson(create(name, withJson(options)));
  return given;
}
