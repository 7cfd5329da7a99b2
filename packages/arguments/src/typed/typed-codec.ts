/** The encoding of typed values: JSON, which a schema checks in both directions. */
import { KvError } from '@kv/errors';

import { nameOfType } from '../bytes.js';
import type { Codec } from '../codec.js';
import { codecs } from '../encodings.js';
import { parseJson, stepOf, toJson } from '../json.js';
import { beforeWrite } from '../not-applied.js';
import { withAddedFields } from './added-fields.js';
import type { SchemaIssue, SchemaResult, StandardSchema } from './standard-schema.js';

/** A long array can have an issue in each element, so a message names only the first ones. */
const issuesShownMax = 3;

/**
 * A write stores the value as it was given, with the fields that the schema adds.
 *
 * @throws TypeError if the argument is not a Standard Schema
 */
export function typedCodec<Input, Output>(
  schema: StandardSchema<Input, Output> | undefined,
): Codec<Input, Output> {
  if (schema === undefined) return codecs.json as Codec<Input, Output>;
  const standard = (schema as Partial<typeof schema> | null)?.['~standard'];
  if (typeof standard?.validate !== 'function') {
    const given =
      typeof schema === 'object' && (schema as object | null) ? 'another object' : nameOfType(schema);
    throw new TypeError(`typed: a Standard Schema is needed, as zod, valibot and arktype make, not ${given}`);
  }
  // The check sees what a later read will see, such as the text that a Date has become.
  const read = (text: string): Output => checked(standard, JSON.parse(text), 'the value, as JSON,');
  return {
    plain(value, subject) {
      const text = toJson(value, subject);
      return beforeWrite(() => withAddedFields(text, read));
    },
    decode: (bytes, start, end, subject) =>
      checked(standard, parseJson(bytes, start, end, subject), 'the stored value'),
  };
}

/** Every failure is a KvError, because callers tell an unreadable value from other failures by that class. */
function checked<Output>(
  standard: StandardSchema<unknown, Output>['~standard'],
  value: unknown,
  subject: string,
): Output {
  let result: SchemaResult<Output> | Promise<SchemaResult<Output>>;
  try {
    result = standard.validate(value);
  } catch (cause) {
    throw new KvError('invalid-argument', `${subject} made the schema throw: ${String(cause)}`, { cause });
  }
  if ('then' in result) {
    result.then(undefined, () => undefined);
    throw new KvError(
      'invalid-argument',
      `${subject} cannot be checked, because the schema returned a promise; its functions must not be asynchronous, and must not throw`,
    );
  }
  if (result.issues !== undefined)
    throw new KvError('invalid-argument', `${subject} does not fit the schema: ${describe(result.issues)}`);
  if (result.value !== undefined) return result.value;
  throw new KvError(
    'invalid-argument',
    `${subject} becomes undefined in the schema, and would look like an absent key; let the schema return null instead`,
  );
}

function describe(issues: readonly SchemaIssue[]): string {
  // The arrays are copied, because arktype's are subclasses with constructors of their own.
  const shown = [...issues].slice(0, issuesShownMax).map(({ path = [], message }) => {
    const keys = [...path].map((step) => (typeof step === 'object' ? step.key : step));
    return `value${keys.map((key) => stepOf(String(key), typeof key === 'number')).join('')}: ${message}`;
  });
  if (issues.length > shown.length) shown.push(`and ${issues.length - shown.length} more`);
  return shown.join('; ');
}
