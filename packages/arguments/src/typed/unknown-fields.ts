/**
 * An unknown field is a stored field that the schema does not return, such as one that a newer release of the application has added.
 * An update keeps such fields, as protobuf does.
 */
import type { KvError } from '@kv/errors';

import { fieldOf, firstDifference, isObject, nameOfPath, type Path } from '../encoding/value-parts.js';
import { refused } from '../errors/not-applied.js';
import { FieldFinder, fieldsOf, isShown, type Part } from './field-finder.js';
import type { SchemaReader } from './schema-reader.js';

/**
 * Returns the next JSON text with the unknown fields of the stored one.
 *
 * @throws KvError `invalid-argument` if they cannot be kept
 */
export function withUnknownFields(
  next: { readonly text: string; readonly output: unknown },
  storedText: string,
  schema: SchemaReader,
): string {
  // The function of the update may have changed the output that it got, so the text is read again.
  const { output, misfits } = schema.tryRead(storedText);
  // A transaction may replace a value of another type, which it has read without this schema.
  if (misfits !== undefined) return next.text;
  const stored: Part = { json: JSON.parse(storedText), output };
  const finder = new FieldFinder(stored, schema);
  const unknown = finder.firstUnknown();
  if (unknown === undefined) return next.text;
  const text = JSON.stringify(
    merge(stored, { json: JSON.parse(next.text), output: next.output }, [], finder),
  );
  const reading = schema.tryRead(text);
  const changed = reading.misfits?.[0] ?? firstDifference(next.output, reading.output);
  if (changed === undefined) return text;
  throw cannotKeep(unknown, `${nameOfPath(changed)} would not read back as it was written`);
}

/** Returns the next JSON with the unknown fields of the stored one. An object or a list that was removed takes its fields with it. */
function merge(stored: Part, next: Part, path: Path, finder: FieldFinder): unknown {
  if (Array.isArray(stored.json) && Array.isArray(next.json)) {
    const unknown = finder.firstUnknown(stored, path);
    if (unknown === undefined) return next.json;
    if (firstDifference(stored.output, next.output) === undefined) return stored.json;
    // Nothing tells which new element is which stored one, and a wrong guess would move a field such as `isAdmin`.
    throw cannotKeep(unknown, `the list ${nameOfPath(path)} has changed`);
  }
  if (!isObject(stored.json) || !isObject(next.json) || !finder.firstUnknown(stored, path)) return next.json;
  const merged = new Map(Object.entries(next.json));
  const storedFields = fieldsOf(stored.output) ?? {};
  const nextFields = fieldsOf(next.output) ?? {};
  for (const [name, json] of Object.entries(stored.json)) {
    const nextPart = { json: fieldOf(next.json, name), output: nextFields[name] };
    if (isShown(name, stored.json, storedFields) || finder.isMoved(path, name, json))
      merged.set(name, merge({ json, output: storedFields[name] }, nextPart, [...path, name], finder));
    else if (nextPart.json === undefined) merged.set(name, json);
  }
  return Object.fromEntries(merged);
}

function cannotKeep(field: Path, cause: string): KvError {
  return refused(
    `${nameOfPath(field)} is stored, but unknown to the schema, and cannot be kept: ${cause}; add the field to the schema, or pass dropUnknownFields: true to drop such fields`,
  );
}
