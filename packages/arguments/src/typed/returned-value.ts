/** Finds the stored parts that the result of an update's function carries, and the objects with unknown fields that it has replaced. */
import {
  contentOf,
  type Field,
  fieldOf,
  type Fields,
  hasFields,
  hasToJson,
  isNested,
  type Path,
  placeOf,
  setField,
} from '../encoding/value-parts.js';
import { type Origin, originsOf, type ReadValue } from './read-value.js';
import { refuseUpdate } from './update-refusals.js';

const unknownIndex = -1;

export class ReturnedValue {
  /** The result as an input of the schema, in which each converted part that is still equal has its stored JSON. */
  readonly input: unknown;
  readonly spelled: (Field & { readonly part: unknown })[] = [];
  readonly unknown: Field[] = [];
  readonly #before: ReadValue;
  readonly #isTraced: boolean;
  readonly #ownTexts: ReadonlySet<string | undefined>;
  /** The stored objects that were not met yet. They are counted by place and fields, because a transaction may read a key several times. */
  readonly #missing: Map<string, Origin[]>;
  /** The places and shapes of the objects that do not come from where they are now. */
  readonly #newcomers = new Set<string>();
  readonly #ancestors = new Set<unknown>();

  /** `earlier` are the objects that a transaction has read from this key before it wrote it. */
  constructor(value: unknown, before: ReadValue, earlier: readonly Origin[]) {
    this.#before = before;
    this.#ownTexts = new Set([undefined, ...[...before.origins, ...earlier].map(({ unknown }) => unknown)]);
    this.#isTraced = this.#ownTexts.size > 1 || before.spellings.areAmbiguous;
    this.#missing = Map.groupBy(before.origins, ({ place, unknown }) => `${place}${unknown}`);
    this.input = this.#visit(value, [], []);
    // Many objects may have gone with one large record, whose shape is computed only once.
    const shapes = new Map<unknown, string>();
    for (const { path, place } of [...this.#missing.values()].flat()) {
      const gone = path.slice(0, path.findIndex((_, at) => isAbsent(this.input, path.slice(0, at + 1))) + 1);
      const shape = shapes.getOrInsertComputed(gone.reduce(fieldOf, before.known), (part) =>
        shapeOf(part, gone),
      );
      if (this.#newcomers.has(place) || this.#newcomers.has(shape)) refuseUpdate(path, 'replaced');
    }
  }

  /** `storedPath` is where the part was stored, going by the objects around it. */
  #visit(part: unknown, path: Path, storedPath: Path): unknown {
    if (!this.#isTraced && this.#before.spellings.skips(path)) return part;
    const spelling = this.#before.spellings.find(part, path, storedPath);
    if (spelling !== undefined) {
      const { json } = spelling;
      const isAsPut = json === undefined || (hasToJson(part) && part.toJSON() === json);
      if (!isAsPut) this.spelled.push({ path, value: json, part });
      return json;
    }
    const content = contentOf(part);
    if (this.#ancestors.has(part) || !(Array.isArray(content) || hasFields(content))) return part;
    this.#ancestors.add(part);
    const input = Array.isArray(content)
      ? this.#visitList(content, path, storedPath)
      : this.#visitObject(part as Fields, content, path, storedPath);
    this.#ancestors.delete(part);
    return input;
  }

  #visitList(list: unknown[], path: Path, storedPath: Path): unknown[] {
    const { known, spellings } = this.#before;
    // An element such as a date carries no symbol, so its index is certain only while the list begins as the stored one does.
    const stored = spellings.areAmbiguous ? storedPath.reduce(fieldOf, known) : undefined;
    const isInOrder =
      Array.isArray(stored) &&
      stored.every((_, at) => spellings.at(list[at], [...storedPath, at]) !== undefined);
    return Array.from(list, (part, at) =>
      this.#visit(part, [...path, at], [...storedPath, isInOrder ? at : unknownIndex]),
    );
  }

  #visitObject(instance: object, object: Fields, path: Path, storedPath: Path): Fields {
    const from = this.#isTraced ? this.#trace(instance, object, path, storedPath) : storedPath;
    const names = Object.keys(object);
    const input: Fields = {};
    for (const name of names) {
      const field = object[name];
      const staysAsIs = !isNested(field) && this.#before.spellings.areNone;
      setField(input, name, staysAsIs ? field : this.#visit(field, [...path, name], [...from, name]));
    }
    // A put must see an instance without fields, which it refuses.
    return names.length === 0 ? object : input;
  }

  /** Collects an object's unknown fields, notes whether it is new at its place, and returns its stored path. */
  #trace(instance: object, object: Fields, path: Path, storedPath: Path): Path {
    const place = placeOf(path);
    // The unknown fields of an object from another key stay behind, as in a put.
    const origins = originsOf(instance === object ? object : { ...instance, ...object }).filter(
      ({ unknown }) => this.#ownTexts.has(unknown),
    );
    for (const { place: from, fields, unknown } of origins) {
      if (unknown === undefined) continue;
      // An earlier put of the transaction may have moved the object to its present place.
      if (!this.#missing.get(from + unknown)?.pop()) this.#missing.get(place + unknown)?.pop();
      for (const [name, value] of fields) this.unknown.push({ path: [...path, name], value });
    }
    // The two places differ if an object around this one has moved.
    for (const each of [place, placeOf(storedPath)])
      if (!origins.some((origin) => origin.place === each)) this.#newcomers.add(each);
    if (origins.length === 0 && typeof path.at(-1) === 'string' && isAbsent(this.#before.known, path))
      this.#newcomers.add(shapeOf(object, path));
    return origins.at(-1)?.path ?? storedPath;
  }
}

function isAbsent(value: unknown, path: Path): boolean {
  return path.reduce(fieldOf, value) === undefined;
}

/** An object and its clone under another name of the same record have one shape. */
function shapeOf(object: unknown, path: Path): string {
  const names = Object.keys(object ?? {}).filter((name) => fieldOf(object, name) !== undefined);
  return JSON.stringify([path.length, placeOf(path.slice(0, -1)), names.sort()]);
}
