/** Compares the outputs of a schema, which may hold anything: dates, maps, instances of classes, and circular references. */
import { isDeepStrictEqual } from 'node:util';
import { isMap, isSet } from 'node:util/types';

export type Fields = Record<string, unknown>;

/** The names and indexes that lead to a part of a value. */
export type Path = readonly string[];

/** Returns the paths of the smallest parts in which two outputs differ. */
export function differences(first: unknown, second: unknown): Path[] {
  const found: Path[] = [];
  const path: string[] = [];
  const compared = new Map<unknown, unknown>();
  const compare = (one: unknown, other: unknown): void => {
    if (Object.is(one, other)) return;
    if (!hasParts(one) || !hasParts(other) || kindOf(one) !== kindOf(other)) {
      if (!isDeepStrictEqual(one, other)) found.push([...path]);
      return;
    }
    if (compared.get(one) === other) return;
    compared.set(one, other);
    const parts = partsOf(one);
    const otherParts = partsOf(other);
    for (const name of new Set([...Object.keys(parts), ...Object.keys(otherParts)])) {
      path.push(name);
      compare(parts[name], otherParts[name]);
      path.pop();
    }
  };
  compare(first, second);
  return found;
}

/** Follows a path through objects and arrays. */
export function partAt(value: unknown, path: Path): unknown {
  return path.reduce((part, name) => (part as Fields | null | undefined)?.[name], value);
}

export function isObject(value: unknown): value is Fields {
  return Object.prototype.toString.call(value) === '[object Object]';
}

function hasParts(value: unknown): value is object {
  return Array.isArray(value) || isObject(value) || isMap(value) || isSet(value);
}

/** Goes by the name of the class, because the parts of one output may come from different realms. */
function kindOf(value: object): unknown {
  return (Object.getPrototypeOf(value) as { constructor?: { name: string } } | null)?.constructor?.name;
}

function partsOf(value: object): Fields {
  return (isMap(value) || isSet(value) ? [...value] : value) as Fields;
}
