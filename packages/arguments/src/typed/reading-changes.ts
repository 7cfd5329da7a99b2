/**
 * Refuses the update of a value that reading has changed. The fields that a migration or a fallback has consumed look like unknown
 * ones, so the schema reads the value again with wrong values in it.
 */
import { fieldOf, type Fields, isNested, isSameAt, type Path } from '../encoding/value-parts.js';
import { readingWithMisfits } from './ignored-fields.js';
import type { ReadValue } from './read-value.js';
import type { SchemaReader } from './schema-reader.js';
import { refuseUpdate } from './update-refusals.js';

/** A default that is drawn from a few values can look as if it depended on a field. It does not look so this many times in a row. */
const confirmations = 10;

export function refuseChanges(text: string, read: ReadValue, schema: SchemaReader): void {
  if (read.changed !== undefined) refuseUpdate(read.changed, 'changed');
  const migrated = firstMigratedField(text, read, schema);
  if (migrated !== undefined) refuseUpdate(migrated, 'changed');
  const fallback = firstFallback(text, read, schema);
  if (fallback !== undefined) refuseUpdate(fallback, 'fallback');
}

/** Finds a field that reading has added, and has computed from fields that it does not return. A default depends on none of them. */
function firstMigratedField(
  text: string,
  { origins, added }: ReadValue,
  schema: SchemaReader,
): Path | undefined {
  if (origins.length === 0 || added.length === 0) return undefined;
  const unknown = origins.flatMap(({ path, fields }) =>
    fields.map(([name, value]) => ({ path: [...path, name], value })),
  );
  const { output } = schema.tryRead(text);
  let suspects = added;
  for (let round = 0; round < confirmations && suspects.length > 0; round += 1) {
    const without = readingWithMisfits(text, unknown, schema).output;
    suspects = suspects.filter((path) => !isSameAt(path, output, without));
    const again = suspects.length > 0 && schema.tryRead(text).output;
    suspects = suspects.filter((path) => isSameAt(path, output, again));
  }
  return suspects[0];
}

/** Finds an object with unknown fields whose stored fields read the same if a wrong value takes its place. */
function firstFallback(text: string, { origins }: ReadValue, schema: SchemaReader): Path | undefined {
  // A wrong value hides the objects within, so each depth needs its own readings.
  for (const [depth, objects] of Map.groupBy(origins, ({ path }) => path.length)) {
    const fields = objects.map(({ path }) => ({ path, value: {} }));
    const { misfits = [] } = readingWithMisfits(text, fields, schema);
    const refused = new Set(misfits.map((path) => JSON.stringify(path.slice(0, depth))));
    const isMisfit = (path: Path): boolean =>
      refused.has(JSON.stringify(path)) || (path.length > 0 && isMisfit(path.slice(0, -1)));
    const accepted = fields.filter(({ path }) => !isMisfit(path));
    if (accepted.length === 0) continue;
    const stored: unknown = JSON.parse(text);
    const [plain, wrong] = [schema.tryRead(text).output, readingWithMisfits(text, accepted, schema).output];
    const readsAlike = (path: Path) =>
      Object.keys(path.reduce(fieldOf, stored) as Fields).every((name) =>
        isSameAt([...path, name], plain, wrong),
      );
    const found = accepted.find(({ path }) => isNested(path.reduce(fieldOf, wrong)) && readsAlike(path));
    if (found !== undefined) return found.path;
  }
  return undefined;
}
