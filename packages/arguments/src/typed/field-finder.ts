/** Finds the fields of stored JSON that a schema ignores. A write must not store them, and an update must not erase them. */
import { isMap, isSet } from 'node:util/types';

import {
  fieldOf,
  type Fields,
  firstDifference,
  hasToJson,
  isNested,
  isObject,
  leavesOf,
  type Path,
} from '../encoding/value-parts.js';
import type { SchemaReader } from './schema-reader.js';

/** One part of a value: its parsed JSON, and the schema's output for it. */
export interface Part {
  readonly json: unknown;
  readonly output: unknown;
}

/** Each name that is tried costs a reading, and a request may bring thousands. Further names count as ignored by the schema. */
const checkedNamesMax = 256;

export class FieldFinder {
  readonly #whole: Part;
  readonly #schema: SchemaReader;
  readonly #allowsNeedless: boolean;
  /** Each name is tried once, so that a long list costs no reading for each of its elements. */
  readonly #usedNames = new Set<string>();
  /** Says for each depth and name that was tried whether the schema checks that field. */
  readonly #checkedNames = new Map<string, boolean>();
  /** The names and values that the schema checks, but does not need, such as a value that equals the default. */
  readonly #needless = new Set<string>();
  #outputLeaves: ReadonlySet<string> | undefined;

  /** @param options with `allowsNeedless`, a field also counts as moved if the schema only checks it */
  constructor(whole: Part, schema: SchemaReader, { allowsNeedless = false } = {}) {
    this.#allowsNeedless = allowsNeedless;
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
        const isKnown =
          (shown === undefined ? this.#isUsed(path, name) : isShown(name, json, shown as Fields)) ||
          this.isMoved(path, name, inner);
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

  /**
   * Returns whether the schema needs this field, and the output has its value elsewhere, as after a renaming. Storing such a field
   * reveals nothing that a read does not show.
   */
  isMoved(holder: Path, name: string, value: unknown): boolean {
    const shown = (this.#outputLeaves ??= leavesOf(this.#whole.output));
    const isInOutput = [...leavesOf(value)].every((leaf) => shown.has(leaf));
    if (!isInOutput || !this.isChecked(holder, name, value)) return false;
    if (this.#allowsNeedless) return true;
    const field = JSON.stringify([name, value]);
    if (!this.#needless.has(field) && this.#isUsed(holder, name)) return true;
    this.#needless.add(field);
    return false;
  }

  /** The schema checks a field if it refuses a value of another kind there. */
  isChecked(holder: Path, name: string, value: unknown): boolean {
    const place = `${holder.length} ${name}`;
    let isChecked = this.#checkedNames.get(place);
    if (isChecked === undefined) {
      if (this.#checkedNames.size === checkedNamesMax) return false;
      const copy = structuredClone(this.#whole.json);
      (holder.reduce(fieldOf, copy) as Fields)[name] = isNested(value) && !hasToJson(value) ? false : {};
      isChecked = this.#schema.tryRead(JSON.stringify(copy)).misfits !== undefined;
      this.#checkedNames.set(place, isChecked);
    }
    return isChecked;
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
