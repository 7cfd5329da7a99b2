import type { SeededRandom } from '@kv/testing';

/** At these numbers, lengths and counts overflow or change their encoding. */
export const edges = [
  0, 1, 8, 32, 0x7f, 0x80, 0xff, 0xffff, 0x1f_ffff, 0x20_0000, 0x7fff_ffff, 0x8000_0000, 0xffff_fff8,
  0xffff_ffff,
];

/** Returns a copy with one to three changes. @param words keywords of the format, which random bytes would never spell */
export function mutate(intact: Uint8Array, random: SeededRandom, words: readonly string[] = []): Buffer {
  let bytes = Buffer.from(intact);
  const splice = (at: number, removed: number, added: Uint8Array | readonly number[]): void => {
    bytes = Buffer.concat([bytes.subarray(0, at), Buffer.from(added), bytes.subarray(at + removed)]);
  };
  const changes: readonly ((at: number) => void)[] = [
    (at) => splice(at, 1, [(bytes[at] ?? 0) ^ (1 << random.below(8))]),
    (at) => splice(at, 1, [(bytes[at] ?? 0) + random.pick([-8, -1, 1, 8])]),
    (at) => splice(at, 1, [random.pick(edges)]),
    (at) => splice(at & ~3, 4, new Uint8Array(Uint32Array.of(random.pick(edges)).buffer)),
    (at) => splice(at, random.pick([1, 2, 8, bytes.length]), []),
    (at) => splice(at, 0, bytes.subarray(random.below(at + 1), at)),
    (at) => splice(at, 0, Buffer.alloc(1 + random.below(10), random.pick([0, 0x80, 0xff]))),
    (at) =>
      splice(
        at,
        random.below(2),
        words.length > 0 ? Buffer.from(random.pick(words)) : random.bytes(1 + random.below(4)),
      ),
  ];
  for (let left = random.pick([1, 1, 2, 3]); left > 0; left -= 1)
    random.pick(changes)(random.below(bytes.length + 1));
  return bytes;
}

/** Cuts the bytes into chunks, as a network or a pipe may. */
export function cut(bytes: Buffer, random: SeededRandom): readonly Buffer[] {
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += chunks.at(-1)!.length) {
    chunks.push(bytes.subarray(at, at + random.pick([1, 2, 5, 17, 200])));
  }
  return chunks;
}

/** Makes one to three items. */
export function some<T>(random: SeededRandom, make: () => T): T[] {
  return Array.from({ length: 1 + random.below(3) }, make);
}

export function someBytes(random: SeededRandom): Buffer {
  return Buffer.from(random.bytes(1 + random.below(12)));
}
