export const rights = ['read', 'write', 'admin'] as const;

/** `admin` includes the other two. `write` does not include `read`. */
export type Right = (typeof rights)[number];

/** The key prefixes on which a user has each right. The empty prefix stands for all keys. */
export class Grants {
  readonly #prefixes: Readonly<Record<Right, readonly Uint8Array[]>>;

  constructor({ read = [], write = [], admin = [] }: Readonly<Partial<Record<Right, readonly string[]>>>) {
    this.#prefixes = {
      read: disjoint([...read, ...admin]),
      write: disjoint([...write, ...admin]),
      admin: disjoint(admin),
    };
  }

  /** Returns the prefixes in byte order. None of them begins with another. */
  prefixes(right: Right): readonly Uint8Array[] {
    return this.#prefixes[right];
  }

  covers(right: Right, key: Uint8Array): boolean {
    for (const prefix of this.#prefixes[right]) if (startsWith(key, prefix)) return true;
    return false;
  }
}

/** This is a loop because it runs for every operation, and making a subarray would cost more. */
export function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  if (key.length < prefix.length) return false;
  for (let index = 0; index < prefix.length; index += 1) if (key[index] !== prefix[index]) return false;
  return true;
}

function disjoint(prefixes: readonly string[]): readonly Uint8Array[] {
  const kept: Uint8Array[] = [];
  for (const prefix of prefixes.map((text) => Buffer.from(text)).sort((a, b) => a.compare(b))) {
    const last = kept.at(-1);
    if (last === undefined || !startsWith(prefix, last)) kept.push(prefix);
  }
  return kept;
}
