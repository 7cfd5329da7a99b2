import type { SeededRandom, UnsyncedChange } from '@kv/testing';

/** These operations can change what a crash leaves on the disk. */
export const changing: ReadonlySet<string> = new Set([
  'create',
  'write',
  'sync',
  'rename',
  'remove',
  'syncDirectory',
]);

/**
 * Yields choices of the unsynced changes that reach the disk. If there are at most `max`
 * combinations, it yields all. Otherwise it yields none, all, each alone, all but each, every
 * prefix, and then random ones up to `max`.
 *
 * The yielded array is reused for the next choice.
 */
export function* choicesOf(
  unsynced: readonly UnsyncedChange[],
  { max, random }: { readonly max: number; readonly random: SeededRandom },
): Generator<Uint8Array> {
  const choice = new Uint8Array(unsynced.length);
  const all = unsynced.map(({ versions }) => Math.min(versions, 255));
  let combinations = 1;
  for (const versions of all) combinations = Math.min(combinations * (versions + 1), max + 1);
  if (combinations <= max) {
    yield* combinationsOf(choice, all);
    return;
  }
  let given = 0;
  for (const make of structured(choice, all)) {
    if (given === max) return;
    make();
    yield choice;
    given += 1;
  }
  for (; given < max; given += 1) {
    // Some crashes lose most of the changes, and some lose few.
    const share = random.float();
    for (let index = 0; index < choice.length; index += 1) {
      choice[index] = random.float() < share ? 1 + Math.floor(random.float() * all[index]!) : 0;
    }
    yield choice;
  }
}

function* combinationsOf(choice: Uint8Array, all: readonly number[]): Generator<Uint8Array> {
  choice.fill(0);
  for (;;) {
    yield choice;
    let index = 0;
    while (index < choice.length && choice[index] === all[index]) {
      choice[index] = 0;
      index += 1;
    }
    if (index === choice.length) return;
    choice[index]! += 1;
  }
}

function* structured(choice: Uint8Array, all: readonly number[]): Generator<() => void> {
  yield () => choice.fill(0);
  yield () => choice.set(all);
  for (let index = 0; index < all.length; index += 1) {
    yield () => {
      choice.fill(0);
      choice[index] = all[index]!;
    };
    yield () => {
      choice.set(all);
      choice[index] = 0;
    };
    yield () => {
      choice.set(all);
      choice.fill(0, index);
    };
  }
}
