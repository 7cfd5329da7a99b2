import { checkOptionsObject } from '@kv/arguments';

const rangeNames = new Set(['gt', 'gte', 'lt', 'lte', 'reverse', 'limit']);

type RangeMethod = (options?: unknown) => unknown;

/** The methods of abstract-level that take a range, and the one that makes sublevels. */
interface Database extends Record<'clear' | 'iterator' | 'keys' | 'values', RangeMethod> {
  _sublevel(name: unknown, options: unknown): Database;
}

/**
 * Makes a database and its sublevels refuse options that are not a range. abstract-level treats a RegExp or a
 * string as the range of all keys. It copies the options before `_clear` sees them, so the public methods
 * have to check.
 */
export function checkRanges<Given extends object>(given: Given): Given {
  const database = given as unknown as Database;
  const methodOf = (name: keyof Database): RangeMethod =>
    (Object.getPrototypeOf(database) as Record<typeof name, RangeMethod>)[name].bind(database);
  for (const name of ['iterator', 'keys', 'values'] as const) {
    database[name] = (options) => methodOf(name)(checkedRange(options));
  }
  database.clear = async (options) => {
    // `@kv/storage` has this option, so users may try it here. Level would ignore it and delete every key.
    if ((options as { prefix?: unknown } | null | undefined)?.prefix !== undefined) {
      throw new TypeError('prefix: Level has no such option; give gte and lt, or clear a sublevel');
    }
    await methodOf('clear')(checkedRange(options));
  };
  const create = database._sublevel.bind(database);
  database._sublevel = (name, options) => checkRanges(create(name, options));
  return given;
}

/** Unknown options pass, since Level hands them to hooks and listeners. */
function checkedRange(options: unknown): unknown {
  if (options === undefined || options === null) return options;
  checkOptionsObject(options, rangeNames);
  // abstract-level reads own properties only, and would drop a bound that is a getter of a class.
  const range = options as Record<string, unknown>;
  const inherited = [...rangeNames].filter(
    (name) => !Object.hasOwn(range, name) && range[name] !== undefined,
  );
  if (inherited.length === 0) return options;
  return { ...range, ...Object.fromEntries(inherited.map((name) => [name, range[name]])) };
}
