/** The encoding of typed values: JSON, which a schema checks in both directions. */
import type { Codec } from '../encoding/codec.js';
import { parseJson, toExactJson } from '../encoding/json.js';
import { withoutRounding } from '../encoding/large-integers.js';
import { textOf } from '../encoding/replaced.js';
import { beforeWrite } from '../errors/not-applied.js';
import { SchemaReader } from './schema-reader.js';
import type { StandardSchema } from './standard-schema.js';
import { storedFormOf } from './stored-form.js';
import { withUnknownFields } from './unknown-fields.js';

/** @throws TypeError if the argument is not a Standard Schema */
export function typedCodec<Input, Output>(
  schema: StandardSchema<Input, Output> | undefined,
): Codec<Input, Output> {
  if (schema === undefined) return schemaless as Codec<Input, Output>;
  const reader = new SchemaReader(schema);
  return {
    plain(value, _subject, replaced) {
      const next = beforeWrite(() => storedFormOf(value, reader));
      const keepsFields = replaced !== undefined && !replaced.dropUnknownFields;
      return withoutRounding(
        keepsFields ? withUnknownFields(next, textOf(replaced), reader) : next.text,
        replaced,
      );
    },
    decode: (bytes, start, end, subject) =>
      reader.read(parseJson(bytes, start, end, subject), 'the stored value'),
  };
}

const schemaless: Codec<unknown, unknown> = {
  plain: (value, subject, replaced) => {
    const text = beforeWrite(() => toExactJson(value, subject));
    return withoutRounding(text, replaced);
  },
  decode: parseJson,
};
