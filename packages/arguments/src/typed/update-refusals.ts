import { nameOfPath, type Path } from '../encoding/value-parts.js';
import { refused } from '../errors/not-applied.js';

/** Each text has the cause, and then the remedy that loses no data. */
const refusals = {
  changed:
    'reading has changed this stored value, as a fallback, a migration, a trim, a filter or a sort does, so the update would overwrite it; let the schema return it as it is stored, and convert it after reading',
  fallback:
    'this object has fields that the schema does not return, and reads like its fallback, which the update would store; let the schema accept and return those fields',
  replaced:
    'this object has fields that the schema does not know, and a new or cloned object has taken its place; spread the old object, as in { ...old, name }, or let the schema return those fields, as z.looseObject does',
  moved:
    'the schema moves or removes this part of the result, so unknown fields and stored spellings could not follow; return the value as the schema would, with its lists sorted and without the objects that it strips',
  ambiguous:
    'the list stores this value in several spellings, such as dates within one millisecond, and nothing tells which one this is; let the schema return the stored text, and convert it after reading',
  misread:
    'beside the stored fields that the schema does not know, this would not read back as the function has returned it; let the schema return those fields, as z.looseObject does',
};

export function refuseUpdate(path: Path, cause: keyof typeof refusals): never {
  throw refused(
    `${nameOfPath(path)}: ${refusals[cause]}; or pass dropUnknownFields: true to store the result as a put does, which loses all that the schema does not return`,
  );
}
