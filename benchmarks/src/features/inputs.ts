import { z } from 'zod';

/** The size of the data of a load. */
export interface Input {
  readonly name: string;
  /** The keys of one call, or the members of one collection. */
  readonly count: number;
  readonly valueBytes: number;
  /** The operations rotate over this many groups of `count` keys. */
  readonly groups: number;
}

export const smallValue: Input = { name: '100 B', count: 1, valueBytes: 100, groups: 1_000 };
export const largeValue: Input = { name: '50 kB', count: 1, valueBytes: 50_000, groups: 100 };
export const fewBytes: Input = { ...smallValue, name: 'a few bytes' };
export const values = [smallValue, largeValue];
export const documents = [{ ...smallValue, name: '1 kB', valueBytes: 1_000 }, largeValue];

export const batches: readonly Input[] = [
  { name: '10 keys', count: 10, valueBytes: 100, groups: 100 },
  { name: '1000 keys', count: 1_000, valueBytes: 100, groups: 3 },
];

export const collections: readonly Input[] = [
  { name: '10 members', count: 10, valueBytes: 16, groups: 50 },
  { name: '1000 members', count: 1_000, valueBytes: 16, groups: 50 },
];

export const orderSchema = z.object({
  user: z.string(),
  items: z.array(
    z.object({ id: z.number(), title: z.string(), price: z.number(), tags: z.array(z.string()) }),
  ),
});
export type Order = z.infer<typeof orderSchema>;

/** The keys and values of a load. The functions take the sequence number of an operation. */
export interface Data extends Input {
  readonly text: string;
  /** Its JSON has about as many bytes as `text`. */
  readonly order: Order;
  readonly allKeys: readonly string[];
  readonly keyOf: (number: number) => string;
  readonly keysOf: (number: number) => string[];
  /** Returns the prefix that only the keys of `keysOf` have. */
  readonly prefixOf: (number: number) => string;
}

const itemBytes = 76;

export function dataOf(input: Input, prefix: string): Data {
  const { count, valueBytes, groups } = input;
  const prefixOf = (number: number): string => `${prefix}${number % groups}:`;
  const keys = listOf(groups, (group) => listOf(count, (index) => prefixOf(group) + String(index)));
  const items = listOf(Math.round(valueBytes / itemBytes), (id) => ({
    id,
    title: `Product number ${id}`,
    price: id + 0.5,
    tags: ['new', 'sale'],
  }));
  return {
    ...input,
    text: 'v'.repeat(valueBytes),
    order: { user: 'ada@example.org', items },
    allKeys: keys.flat(),
    keyOf: (number) => keys[number % groups]![0]!,
    keysOf: (number) => keys[number % groups]!,
    prefixOf,
  };
}

export function listOf<Item>(count: number, itemOf: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => itemOf(index));
}
