export const isLight = process.env['KV_TEST_LIGHT'] === '1';

/** Returns the seeds of a list such as `1-5,22`. `KV_GATEWAY_SEEDS=1000-1199` replaces the usual list. */
export function seedsOf(usualSeeds: string): number[] {
  return (process.env['KV_GATEWAY_SEEDS'] ?? usualSeeds).split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number) as [number, number?];
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}
