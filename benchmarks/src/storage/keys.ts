import type { Key, KeyKind } from './systems/system.js';

const prefix = 'key-';
const digits = 10;
export const keyBytes = prefix.length + digits;

/** Turns numbers into keys such as `key-0000000042`. */
export interface Keys {
  /** Byte keys are valid only until the next call, which reuses their memory. */
  group(numbers: Uint32Array): readonly Key[];
  /** A byte key is valid for as many further calls as a group has keys. */
  one(number: number): Key;
}

/**
 * Byte keys are written into the same memory for each group, as if they came from a socket. A million Buffers would burden the
 * garbage collector of every system alike. String keys are made in advance, because an application that uses strings has them already.
 */
export function createKeys(kind: KeyKind, { count, groupSize }: { count: number; groupSize: number }): Keys {
  return kind === 'bytes' ? createByteKeys(groupSize) : createStringKeys(count);
}

function createByteKeys(groupSize: number): Keys {
  const slab = Buffer.alloc(groupSize * keyBytes);
  const all = Array.from({ length: groupSize }, (_, index) => {
    slab.write(prefix, index * keyBytes, 'latin1');
    return slab.subarray(index * keyBytes, (index + 1) * keyBytes);
  });
  let slot = 0;
  return {
    group(numbers) {
      for (let index = 0; index < numbers.length; index += 1) {
        writeDigits(slab, (index + 1) * keyBytes, numbers[index]!);
      }
      return numbers.length === groupSize ? all : all.slice(0, numbers.length);
    },
    one(number) {
      slot = (slot + 1) % groupSize;
      writeDigits(slab, (slot + 1) * keyBytes, number);
      return all[slot]!;
    },
  };
}

function writeDigits(into: Buffer, end: number, number: number): void {
  let rest = number;
  for (let at = end - 1; at >= end - digits; at -= 1) {
    const tenth = (rest / 10) >>> 0;
    into[at] = 48 + rest - tenth * 10;
    rest = tenth;
  }
}

function createStringKeys(count: number): Keys {
  // The detour through a Buffer gives a flat string. A concatenation may be a rope, which its first use would have to flatten.
  const names = Array.from({ length: count }, (_, number) =>
    Buffer.from(nameOf(number), 'latin1').toString('latin1'),
  );
  return {
    group: (numbers) => Array.from(numbers, (number) => names[number]!),
    one: (number) => names[number]!,
  };
}

function nameOf(number: number): string {
  return prefix + String(number).padStart(digits, '0');
}
