import { afterAll, describe, expect, it } from '@jest/globals';
import { Grants, type Identity } from '@kv/access';
import { toKvError } from '@kv/errors';
import type { KeyBounds } from '@kv/replication';
import * as fc from 'fast-check';

import { startGrpcNode } from '../../test/grpc-node.js';
import { rangeReadable, scanReadable, watchReadable } from './readable-keys.js';

const { node } = await startGrpcNode({ partitions: 4 });
afterAll(() => node.stop());
const { coordinator } = node;
const consistency = 'quorum';
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const longer = (words: readonly string[]) =>
  words.flatMap((word) => ['a', 'b', 'c'].map((letter) => word + letter));
const keys = longer(['', ...longer(['', ...longer([''])])]).sort();
for (const key of keys)
  await coordinator.put({ key: Buffer.from(key), value: Buffer.from(key), consistency, wantPrevious: false });

const word = fc.constantFrom('', ...keys.filter(({ length }) => length < 3));
const grants = fc.array(word, { minLength: 1, maxLength: 4 });
const reader = (read: readonly string[]): Identity => ({
  kind: 'user',
  name: 'u',
  grants: new Grants({ read }),
});
const readable = (read: readonly string[]) =>
  keys.filter((key) => read.some((prefix) => key.startsWith(prefix)));
const denied = { code: 'permission-denied' };

it('a range gives exactly the readable keys within its bounds, in order, in pages of any size', async () => {
  const property = fc.property(
    grants,
    word,
    word,
    fc.boolean(),
    fc.nat(4),
    async (read, from, before, reverse, limit) => {
      const wanted = readable(read).filter((key) => key >= from && (before === '' || key < before));
      const got: string[] = [];
      let rest: KeyBounds | undefined = { from: Buffer.from(from), before: Buffer.from(before), reverse };
      try {
        while (rest !== undefined) {
          const page = await rangeReadable(reader(read), { ...rest, limit, consistency }, (part) =>
            coordinator.range(part),
          );
          got.push(...page.entries.map(({ key }) => text(key)));
          rest = page.rest;
        }
      } catch (error) {
        expect([error, wanted]).toMatchObject([denied, []]);
      }
      expect(got).toEqual(reverse ? wanted.reverse() : wanted);
    },
  );
  await fc.assert(property, { numRuns: 500 });
});

it('a scan gives each readable key once, and names no other as the place to go on', async () => {
  const property = fc.property(grants, fc.nat(5), async (read, limit) => {
    const got: string[] = [];
    let after: Uint8Array | undefined;
    do {
      const countBefore = got.length;
      for await (const page of scanReadable(
        { identity: () => reader(read) },
        { after, limit, consistency },
        (part) => coordinator.scan(part),
      )) {
        got.push(...page.entries.map(({ key }) => text(key)));
        after = page.next;
        if (after !== undefined) expect(readable(read)).toContain(text(after));
      }
      expect(got.length - countBefore).toBeLessThanOrEqual(limit || keys.length);
    } while (after !== undefined);
    expect(got.sort()).toEqual(readable(read));
  });
  await fc.assert(property);
});

it('a scan ends when the right is taken away', async () => {
  let who = reader(['a', 'b']);
  const pages = scanReadable({ identity: () => who }, { consistency }, (part) => coordinator.scan(part));
  await pages.next();
  who = reader(['a']);
  await expect(pages.next()).rejects.toMatchObject(denied);
});

describe('a watch', () => {
  /** Starts a fake watch whose pages list the selectors that it was given as deleted keys. */
  function watch(wanted: string, isPrefix: boolean, identity: () => Identity) {
    const pages = watchReadable(
      { identity },
      { bytes: Buffer.from(wanted), isPrefix },
      async function* (selectors) {
        for (;;)
          yield await Promise.resolve({
            entries: [],
            gone: selectors.map(({ bytes }) => bytes),
            syncedAtMs: 1,
          });
      },
    );
    return async () => (await pages.next()).value!.gone.map(text);
  }

  it('is narrowed to the prefixes that its user may read', async () => {
    const who = () => reader(['ab', 'ac', 'b']);
    expect(await watch('a', true, who)()).toEqual(['ab', 'ac']);
    expect(await watch('bc', true, who)()).toEqual(['bc']);
    await expect(watch('c', true, who)()).rejects.toMatchObject(denied);
    await expect(watch('a', false, who)()).rejects.toMatchObject(denied);
  });

  it.each([
    [['ab', 'ac', 'c'], undefined],
    [['ab'], 'unavailable'],
    [['a'], 'unavailable'],
    [['c'], 'permission-denied'],
  ])('goes on, must begin again, or is refused when the rights become %j', async (read, code) => {
    let who = reader(['ab', 'ac']);
    const next = watch('a', true, () => who);
    await next();
    who = reader(read);
    expect(
      await next().then(
        () => undefined,
        (error: unknown) => toKvError(error).code,
      ),
    ).toBe(code);
  });
});
