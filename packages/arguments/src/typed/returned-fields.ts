/** Compares the fields of JSON with those of the schema's output for it, by their names alone. Nothing here runs the schema. */
import { isDate, isMap, isSet } from 'node:util/types';

import {
  type Field,
  fieldOf,
  type Fields,
  hasToJson,
  isNested,
  isObject,
  type Path,
} from '../encoding/value-parts.js';

/** Returns the JSON without the fields that the output lacks. An object that has become a text or a list keeps none. */
export function returnedPart(json: unknown, output: unknown): unknown {
  if (!isNested(json)) return json;
  if (Array.isArray(json)) {
    const elements: unknown = isSet(output) ? [...output] : output;
    return json.map((element, index) => returnedPart(element, fieldOf(elements, index)));
  }
  const fields = fieldsOf(output);
  const returned = { ...json };
  for (const name in json) {
    if (!isReturned(name, json, fields)) Reflect.deleteProperty(returned, name);
    else if (isNested(json[name])) returned[name] = returnedPart(json[name], fields[name]);
  }
  return returned;
}

function fieldsOf(output: unknown): Fields {
  // A Buffer, for example, has the fields `type` and `data` only in its JSON.
  const json = hasToJson(output) ? output.toJSON() : output;
  if (isObject(json)) return json;
  return isMap(json) ? Object.fromEntries(json as Map<string, unknown>) : {};
}

/** A class may return a field through a getter. A schema that turns `null` or a blank text into `undefined` hides nothing. */
function isReturned(name: string, json: Fields, output: Fields): boolean {
  if (!Object.hasOwn(output, name)) return name in output && !(name in Object.prototype);
  const stored = json[name];
  return (
    output[name] !== undefined || stored === null || (typeof stored === 'string' && stored.trim() === '')
  );
}

/** Finds the objects in which the output both lacks a given field and has a new one, and returns those fields. */
export function possiblyRenamedFields(value: unknown, output: unknown): { dropped: Field[]; added: Field[] } {
  const dropped: Field[] = [];
  const added: Field[] = [];
  const path: (string | number)[] = [];

  /** `namesInList` returns the names within the outermost list. If the schema sorts that, a field may seem lost although it has only moved. */
  function visit(given: unknown, returned: unknown, namesInList?: () => Set<string>): void {
    if (Array.isArray(given) && Array.isArray(returned)) {
      let names: Set<string> | undefined;
      namesInList ??= () => (names ??= namesIn(returned));
      for (let index = 0; index < given.length; index += 1) {
        path.push(index);
        visit(given[index], returned[index], namesInList);
        path.pop();
      }
    }
    if (!isObject(given) || !isObject(returned) || hasToJson(given)) return;
    const lacking: string[] = [];
    for (const name in given) {
      const field = given[name];
      if (field === undefined || field === returned[name]) continue;
      path.push(name);
      if (name in returned) visit(field, returned[name], namesInList);
      else if (namesInList?.().has(name) !== true) lacking.push(name);
      path.pop();
    }
    if (lacking.length === 0) return;
    const gained = Object.keys(returned).filter((name) => fieldOf(given, name) === undefined);
    if (gained.length === 0) return;
    for (const name of lacking) dropped.push({ path: [...path, name], value: given[name] });
    for (const name of gained) added.push({ path: [...path, name], value: returned[name] });
  }

  visit(value, output);
  return { dropped, added };
}

/** Returns the names of the fields at any depth of a value. */
function namesIn(value: unknown): Set<string> {
  const names = new Set<string>();
  // The loop also visits the parts that it adds, and each only once, so a circular value does no harm.
  const parts = new Set([value as Fields]);
  for (const part of parts) {
    for (const name of Object.keys(part)) {
      if (!Array.isArray(part)) names.add(name);
      if (isNested(part[name])) parts.add(part[name]);
    }
  }
  return names;
}

/** Finds a Date in the output for which nothing is stored at its path. */
export function firstUnstoredDate(
  output: unknown,
  stored: unknown,
  seen = new Set<unknown>(),
): Path | undefined {
  if (isDate(output)) return stored === undefined ? [] : undefined;
  if (!isObject(output) && !Array.isArray(output)) return undefined;
  // The parts of an output that was made from a stored text or number are not stored by themselves.
  if (seen.has(output) || (stored !== undefined && !isNested(stored))) return undefined;
  seen.add(output);
  for (const [name, part] of Object.entries(output)) {
    const path = firstUnstoredDate(part, fieldOf(stored, name), seen);
    if (path !== undefined) return [Array.isArray(output) ? Number(name) : name, ...path];
  }
  return undefined;
}
