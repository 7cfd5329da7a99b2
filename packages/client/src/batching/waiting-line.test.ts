import { expect, it } from '@jest/globals';

import { type Placed, WaitingLine } from './waiting-line.js';

it('a write with a late deadline does not keep earlier writes from overtaking reads', () => {
  const line = new WaitingLine<Placed & { readonly name: string }>();
  line.add({ name: 'read', endsAtMs: 5_000, place: undefined }, false);
  line.add({ name: 'late write', endsAtMs: 5_700, place: undefined }, true);
  line.add({ name: 'first write', endsAtMs: 5_000, place: undefined }, true);
  line.add({ name: 'second write', endsAtMs: 5_000, place: undefined }, true);
  const order = Array.from({ length: line.length }, () => line.takeFirst().name);
  expect(order).toEqual(['first write', 'second write', 'read', 'late write']);
});
