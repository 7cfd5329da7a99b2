/** Pairs the objects of a given value with those of a schema's output, and finds the fields that only the output has. */
import { entriesOf, type Fields, isNested, isObject, type Path, textOf } from './outputs.js';
import { pairElements } from './pair-elements.js';

export interface AddedField {
  /** The object in the given value that lacks the field. */
  readonly holder: Fields;
  readonly name: string;
  readonly value: unknown;
  /** The place of the field in the output. */
  readonly path: Path;
  /** Is true if the output's object is the holder by its content, and not only by a guess. */
  readonly isRecognised: boolean;
}

export function findFields(write: {
  readonly given: unknown;
  readonly output: unknown;
  readonly isReshaped: boolean;
}): AddedField[] {
  const fields: AddedField[] = [];
  const visit = (given: unknown, output: unknown, path: Path): void => {
    if (isObject(given) && isObject(output)) visitObject(given, output, path);
    if (!Array.isArray(given) || !Array.isArray(output) || !given.some(isNested)) return;
    const pairs = write.isReshaped
      ? pairElements(given, output)
      : given.map((_, index) => [index, index] as const);
    for (const [from, to] of pairs) visit(given[from], output[to], [...path, String(to)]);
  };
  const visitObject = (holder: Fields, output: Fields, path: Path): void => {
    const lost = Object.keys(holder).filter((name) => !Object.hasOwn(output, name) && isNested(holder[name]));
    // The whole value is itself, unless the schema has replaced it by one of its parts.
    const isRecognised =
      !write.isReshaped || (path.length === 0 ? lost.length === 0 : isContained(holder, output));
    for (const [name, value] of entriesOf(output)) {
      if (Object.hasOwn(holder, name)) {
        if (typeof value === 'object') visit(holder[name], value, [...path, name]);
      } else if (lost.length > 0 && mayBeRenamed(holder[lost[0]!], value)) {
        visit(holder[lost.shift()!], value, [...path, name]);
      } else if (value !== undefined) {
        fields.push({ holder, name, value, path: [...path, name], isRecognised });
      }
    }
  };
  visit(write.given, write.output, []);
  return fields;
}

/** Returns whether the output has all that was given, in the same places. */
export function isContained(given: unknown, output: unknown): boolean {
  if (given === output) return true;
  if (Array.isArray(given)) {
    if (!Array.isArray(output) || output.length !== given.length) return false;
    return given.every((element, index) => isContained(element, output[index]));
  }
  if (!isObject(given)) return !isNested(output) && textOf(given) === textOf(output);
  return isObject(output) && Object.keys(given).every((name) => isContained(given[name], output[name]));
}

function mayBeRenamed(given: unknown, output: unknown): boolean {
  if (!isObject(given) || !isObject(output)) return Array.isArray(given) && Array.isArray(output);
  return Object.keys(output).some((name) => Object.hasOwn(given, name));
}
