import { isDate } from 'node:util/types';

import { fieldOf, isNested, isObject, type Path } from '../encoding/value-parts.js';
import type { SchemaReader } from './schema-reader.js';

/** Stored dates are moved back by this time, to see which dates of the output follow. */
const shiftMs = 1_000;

/** Finds a Date of the output that each read would generate anew, because it is stored neither at its path nor under another name. */
export function firstGeneratedDate(output: unknown, stored: unknown, schema: SchemaReader): Path | undefined {
  const paths = unstoredDates(output, stored);
  if (paths.length === 0) return undefined;
  const dateAt = (whole: unknown, path: Path) => path.reduce(fieldOf, whole) as Date;
  const texts = new Set(paths.map((path) => dateAt(output, path).toJSON()));
  const shift = (date: string) => new Date(Date.parse(date) - shiftMs).toJSON();
  const shiftedText = JSON.stringify(stored, (_, part: unknown) =>
    texts.has(part as string) ? shift(part as string) : part,
  );
  const shifted = schema.tryRead(shiftedText).output;
  return paths.find((path) => Number(dateAt(output, path)) - Number(dateAt(shifted, path)) !== shiftMs);
}

/** Finds the Dates in the output for which nothing is stored at their path. */
function unstoredDates(output: unknown, stored: unknown, seen = new Set<unknown>()): Path[] {
  if (isDate(output)) return stored === undefined ? [[]] : [];
  if (!isObject(output) && !Array.isArray(output)) return [];
  // The parts of an output that was made from a stored text or number are not stored by themselves.
  if (seen.has(output) || (stored !== undefined && !isNested(stored))) return [];
  seen.add(output);
  return Object.entries(output).flatMap(([name, part]) => {
    const step = Array.isArray(output) ? Number(name) : name;
    return unstoredDates(part, fieldOf(stored, name), seen).map((path) => [step, ...path]);
  });
}
