/** The rules of a typed update, where the schema converts stored JSON to dates, Sets and instances of classes. */
import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';

import { ambiguous, changed, countUp, replaced, withList } from './typed-changes.js';
import { type Fields, update } from './typed-codec.js';

const n = z.number();
const text = z.string();
const date = z.coerce.date();
const count = text.transform(Number);
const link = text.transform((href) => new URL(href));
const Person = z.object({ name: text });

describe('dates within one millisecond', () => {
  const [first, second, later] = ['00.000100', '00.000200', '01.000300'].map(
    (time) => `2026-01-31T10:00:${time}Z`,
  );

  it('keep their microseconds when the objects that hold them move', () => {
    const schema = z.object({ list: z.array(z.object({ at: date })) });
    const list = [{ at: first }, { at: second }];
    const reverse = withList((all) => all.map((each) => ({ ...each })).toReversed());
    expect(update(schema, { list }, reverse)).toEqual({ list: list.toReversed() });
    expect(
      update(
        schema,
        { list },
        withList((all) => all.slice(1)),
      ),
    ).toEqual({ list: list.slice(1) });
    expect(() => update(schema, { list }, structuredClone)).toThrow(ambiguous('value.list[0].at'));
  });

  it('stay in a list of dates that grows, and refuse any other change of it', () => {
    const [schema, list] = [z.object({ list: z.array(date) }), [first, second]];
    expect(
      update(
        schema,
        { list },
        withList((all) => [...all, later]),
      ),
    ).toMatchObject({
      list: [first, second, expect.any(String)],
    });
    expect(() =>
      update(
        schema,
        { list },
        withList((all) => all.slice(1)),
      ),
    ).toThrow(ambiguous('value.list[0]'));
  });

  it('refuse nothing if their spellings mean the same time', () => {
    const [schema, day] = [z.object({ list: z.array(date) }), '2026-01-31T00:00:00.000Z'];
    expect(
      update(
        schema,
        { list: ['2026-01-31', day] },
        withList((all) => all.slice(1)),
      ),
    ).toEqual({ list: [day] });
  });
});

it('stores the Sets of a list, which the function returns as lists', () => {
  const schema = z.object({
    list: z.array(z.object({ tags: z.array(text).transform((all) => new Set(all)) })),
  });
  const addTag = withList((all) => all.map(({ tags }) => ({ tags: [...(tags as Set<string>), 'b'] })));
  expect(update(schema, { list: [{ tags: ['a', 'a'] }] }, addTag)).toEqual({ list: [{ tags: ['a', 'b'] }] });
});

it('stores an instance of a class that the function has changed in place', () => {
  const move = (old: Fields) => {
    (old['site'] as URL).pathname = '/shop';
    return old;
  };
  expect(update(z.object({ site: link }), { site: 'http://localhost' }, move)).toEqual({
    site: 'http://localhost/shop',
  });
});

it('keeps the unknown fields of an instance of a class, and of a frozen object', () => {
  class Counter {
    constructor(readonly n: number) {}
  }
  const Counted = z.object({ n });
  for (const schema of [Counted.transform((it) => new Counter(it.n)), Counted.readonly()])
    expect(update(schema, { n: 1, email: null }, countUp)).toEqual({ n: 2, email: null });
});

describe('an instance with toJSON', () => {
  class Price {
    readonly #fields: Fields;
    constructor(fields: Fields) {
      this.#fields = fields;
    }
    toJSON() {
      return this.#fields;
    }
  }
  const Amount = z.object({ cents: count, currency: z.literal('EUR').catch('EUR') });
  const Order = z.object({ n, prices: z.array(Amount.transform((fields) => new Price(fields))) });
  const price = { cents: '05', currency: 'EUR' };

  it('keeps its stored JSON in a list, with its unknown fields', () => {
    for (const prices of [[price], [price, { ...price, tax: 1 }]])
      expect(update(Order, { n: 1, prices }, countUp)).toEqual({ n: 2, prices });
  });

  it('hides no fallback', () => {
    expect(() => update(Order, { n: 1, prices: [{ ...price, currency: 'USD' }] }, countUp)).toThrow(
      changed('value.prices[0].currency'),
    );
  });

  it('takes the place of an object with unknown fields only if that is spread into it', () => {
    const stored = { name: 'Ada', age: 36 };
    expect(update(Person, stored, (old) => new Price({ ...old }))).toEqual(stored);
    expect(() => update(Person, stored, ({ name }) => new Price({ name }))).toThrow(replaced('value'));
  });
});

it('stores a date that moves to another place with its milliseconds only', () => {
  const schema = z.object({ at: date.optional(), last: date.optional() });
  const stored = { at: '2026-01-31T10:00:00.123456Z' };
  expect(update(schema, stored, ({ at }) => ({ last: at }))).toEqual({ last: '2026-01-31T10:00:00.123Z' });
});

it('takes a fallback within a Map for a part of the conversion', () => {
  const schema = z.record(text, n.catch(0)).transform((all) => new Map(Object.entries(all)));
  expect(update(schema, { a: 'many' }, (old) => Object.fromEntries(old as never))).toEqual({ a: 0 });
});
