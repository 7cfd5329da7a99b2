/**
 * Parses a node's users file each time that it changes. A removed user keeps its access meanwhile, and
 * `parseUsers` takes a second of CPU time for the largest file. So the two common forms have a shortcut.
 * Every other file, and every error, is left to `parseUsers`.
 */
import { digestOf } from './tokens.adapter.js';
import { parseUsers, type Users, type UsersFile, usersOf } from './users-file.js';

export interface ParsedUsers {
  readonly byName: Users;
  readonly digest: string;
}

/** A node reads its users file through this port, one call at a time. */
export interface UsersParser {
  /** @throws KvError `invalid-argument` if the file is wrong. Any other error may not happen again. */
  parse(file: UsersFile): ParsedUsers | Promise<ParsedUsers>;
  close?(): Promise<void>;
}

/** Parses in the calling thread. */
export class BlockingUsersParser implements UsersParser {
  /** The users of the last YAML file, by the text of their entries. */
  #known = new Map<string, Users>();

  parse(file: UsersFile): ParsedUsers {
    const byName = this.#byShortcut(file.text) ?? parseUsers(file);
    return { byName, digest: digestOf(byName) };
  }

  #byShortcut(text: string): Users | undefined {
    try {
      return text.trimStart().startsWith('{') ? usersOfJson(text) : this.#usersOfYaml(text);
    } catch {
      // An entry may need the rest of the file, as an alias does. And an error must name its line in the
      // whole file.
      return undefined;
    }
  }

  /** Parses only the entries that have changed. */
  #usersOfYaml(text: string): Users | undefined {
    const known = this.#known;
    this.#known = new Map();
    const all = entriesOf(text).flatMap((entry) => {
      const users = known.get(entry) ?? parseUsers({ name: '', text: `users:\n${entry}` });
      this.#known.set(entry, users);
      return [...users];
    });
    const users = new Map(all);
    const hasDuplicates = users.size < all.length;
    return users.size === 0 || hasDuplicates ? undefined : users;
  }
}

/** The result of parsing as plain data, which one thread can send to another. */
export type Answer = { readonly users: ParsedUsers } | { readonly problem: string };

export function answerOf(parser: BlockingUsersParser, file: UsersFile): Answer {
  try {
    return { users: parser.parse(file) };
  } catch (error) {
    return { problem: (error as Error).message };
  }
}

/** Matches `users:` with the comments around it, and captures the indentation of the first name. */
const headPattern =
  /^(?: *(?:#[^\n]*)?\n|---\n)*users:(?: +(?:#[^\n]*)?)?\n(?: *(?:#[^\n]*)?\n)*(?=( +)[\w"'])/;

/**
 * Splits the lines under `users:` before each name. It returns nothing unless all other lines at the margin
 * are comments.
 */
function entriesOf(text: string): string[] {
  const [head, indent] = headPattern.exec(text) ?? [];
  if (head === undefined) return [];
  const entries = text.slice(head.length);
  return /\n[^ #\n]/.test(entries) ? [] : entries.split(new RegExp(`(?<=\\n)(?=${indent}[\\w"'])`));
}

function usersOfJson(text: string): Users | undefined {
  // `JSON.parse` silently drops a duplicate key, which leaves fewer strings.
  const stringsIn = (json: string) => json.match(/"(?:[^"\\]|\\.)*"/g)?.length;
  if (stringsIn(JSON.stringify(JSON.parse(text))) !== stringsIn(text)) return undefined;
  const isObject = (value: unknown): value is object =>
    typeof value === 'object' && value !== null && !Array.isArray(value);
  return usersOf(
    JSON.parse(text, (_, value: unknown) => (isObject(value) ? new Map(Object.entries(value)) : value)),
  );
}
