/** Finds the fields of stored JSON that a schema ignores. A write must not store them, and an update must not erase them. */
import { isMap, isSet } from 'node:util/types';

import {
  fieldOf,
  type Fields,
  firstDifference,
  hasToJson,
  isNested,
  isObject,
  type Path,
} from '../value-parts.js';
import type { SchemaReader } from './schema-reader.js';

/** One part of a value: its parsed JSON, and the schema's output for it. */
export interface Part {
  readonly json: unknown;
  readonly output: unknown;
}

export class FieldFinder {
  readonly #whole: Part;
  readonly #schema: SchemaReader;
  /** Each name is tried once, so that a long list costs no reading for each of its elements. */
  readonly #usedNames = new Set<string>();

  constructor(whole: Part, schema: SchemaReader) {
    this.#whole = whole;
    this.#schema = schema;
  }

  /** Returns the path of the first field that the output does not show, within the part at this path. */
  firstUnknown({ json, output }: Part = this.#whole, path: Path = []): Path | undefined {
    if (!isNested(json)) return undefined;
    const shown = Array.isArray(json) ? elementsOf(output) : fieldsOf(output);
    for (const [name, inner] of Object.entries(json)) {
      const step = Array.isArray(json) ? Number(name) : name;
      if (typeof step === 'string') {
        const isKnown = shown === undefined ? this.#isUsed(path, name) : isShown(name, json, shown as Fields);
        if (!isKnown) return [...path, name];
      }
      if (!isNested(inner)) continue;
      const found = this.firstUnknown({ json: inner, output: (shown as Fields | undefined)?.[name] }, [
        ...path,
        step,
      ]);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** An object that has become a text or a list shows no fields. The schema uses a field of it if the output changes without that field. */
  #isUsed(holder: Path, name: string): boolean {
    if (this.#usedNames.has(name)) return true;
    const copy = structuredClone(this.#whole.json);
    Reflect.deleteProperty(holder.reduce(fieldOf, copy) as Fields, name);
    const { output } = this.#schema.tryRead(JSON.stringify(copy));
    if (firstDifference(this.#whole.output, output) === undefined) return false;
    this.#usedNames.add(name);
    return true;
  }
}

/** A class may show a field through a getter. A schema that turns `null` or a blank text into `undefined` hides nothing. */
export function isShown(name: string, json: Fields, output: Fields): boolean {
  if (!Object.hasOwn(output, name)) return name in output && !(name in Object.prototype);
  const stored = json[name];
  return (
    output[name] !== undefined || stored === null || (typeof stored === 'string' && stored.trim() === '')
  );
}

export function fieldsOf(output: unknown): Fields | undefined {
  // A Buffer, for example, has the fields `type` and `data` only in its JSON.
  const json = hasToJson(output) ? output.toJSON() : output;
  if (isObject(json)) return json;
  return isMap(json) ? Object.fromEntries(json as Map<string, unknown>) : undefined;
}

function elementsOf(output: unknown): readonly unknown[] | undefined {
  if (Array.isArray(output)) return output as unknown[];
  return isSet(output) ? [...output] : undefined;
}
