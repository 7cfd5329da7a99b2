import { isDate } from 'node:util/types';

import { isOrdinary } from '../encoding/json.js';
import { firstDifference, hasToJson, isNested, type Path, placeOf } from '../encoding/value-parts.js';
import { refuseUpdate } from './update-refusals.js';

/** Matches a time below milliseconds, and a number with more digits than JavaScript holds. */
const tooPrecise = /\.\d{3}0*[1-9]|\d{16}/;

/** The JSON that reads as a value. It is undefined for a default that the schema does not accept as input. */
interface Spelling {
  readonly json: unknown;
}

/** The first spelling of one value at one place, and what is known of the others. */
interface Variants extends Spelling {
  areSeveral: boolean;
  areTooPrecise: boolean;
}

/** Remembers the stored JSON of the parts that reading has converted, such as the text of a date. */
export class Spellings {
  /** Is true if a list holds one value in several spellings, such as two dates within a millisecond. */
  areAmbiguous = false;
  readonly #firstSteps = new Set<string>();
  readonly #all: (Spelling & { readonly path: Path; readonly key: string })[] = [];
  /** Only ambiguous spellings need this index, so it is built at its first use. */
  #byPath: Map<string, Spelling> | undefined;
  readonly #byPlace = new Map<string, Map<string | undefined, Variants>>();

  add(part: unknown, path: Path, json: unknown): void {
    const key = keyOf(part);
    if (key === undefined) return;
    const variants = this.#byPlace
      .getOrInsertComputed(placeOf(path), () => new Map())
      .getOrInsert(key, { json, areSeveral: false, areTooPrecise: false });
    variants.areSeveral ||= firstDifference(variants.json, json) !== undefined;
    variants.areTooPrecise ||= !isNested(json) && tooPrecise.test(String(json));
    this.areAmbiguous ||= variants.areSeveral;
    this.#firstSteps.add(placeOf(path.slice(0, 1)));
    this.#all.push({ path, key, json });
  }

  get areNone(): boolean {
    return this.#all.length === 0;
  }

  /** Returns true for a top-level part without any spelling, which need not be searched. */
  skips(path: Path): boolean {
    return path.length === 1 && !this.#firstSteps.has(placeOf(path));
  }

  /** Finds the spelling of an equal part that was stored at this place. If there are several, it takes the one at `storedPath`. */
  find(part: unknown, path: Path, storedPath: Path): Spelling | undefined {
    if (this.areNone) return undefined;
    const variants = this.#byPlace.get(placeOf(path))?.get(keyOf(part));
    if (variants?.areSeveral !== true) return variants;
    const own = this.at(part, storedPath);
    if (!own && variants.areTooPrecise) refuseUpdate(path, 'ambiguous');
    return own;
  }

  at(part: unknown, storedPath: Path): Spelling | undefined {
    this.#byPath ??= new Map(this.#all.map((each) => [JSON.stringify(each.path) + each.key, each]));
    return this.#byPath.get(JSON.stringify(storedPath) + String(keyOf(part)));
  }
}

/** A part such as a Set has no key, because nothing shows whether it is still equal. */
function keyOf(part: unknown): string | undefined {
  // oxlint-disable-next-line typescript/no-base-to-string -- The part is no object here, which the type does not show.
  if (typeof part !== 'object') return `${typeof part} ${String(part)}`;
  if (isDate(part)) return `date ${part.getTime()}`;
  if (!isOrdinary(part, { allowsToJson: true, allowsClasses: true })) return undefined;
  return `${hasToJson(part) ? 'instance' : 'object'} ${JSON.stringify(part)}`;
}
