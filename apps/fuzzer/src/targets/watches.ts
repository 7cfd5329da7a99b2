/** The messages of watches and of their notices: each reader is compared with the generated one. */
import { deepEqual } from 'node:assert/strict';

import { WatchRequest, WatchResponse } from '@kv/proto';
import { NoticesRequest, NoticesResponse } from '@kv/proto/internal';

import { fromKeys, fromNotices, toNotices } from '../internals.js';
import { edges, mutate, some, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { decodedUnlessRefused, times } from './wire.js';

export const watchRequest: Target = {
  cases: 5_000,
  run(random) {
    const request = WatchRequest.create({ [random.pick(['prefix', 'key'])]: someBytes(random) });
    return (
      decodedUnlessRefused(WatchRequest, mutate(WatchRequest.encode(request).finish(), random)) !== undefined
    );
  },
};

export const watchResponse: Target = {
  cases: 10_000,
  run(random) {
    const response = WatchResponse.create({
      entries: some(random, () => ({
        key: someBytes(random),
        value: someBytes(random),
        version: { timestamp: random.pick(times), node: random.pick(edges) },
        expiresAtMs: random.pick(times),
      })),
      gone: some(random, () => someBytes(random)),
      syncedAtMs: random.pick(times),
    });
    return (
      decodedUnlessRefused(WatchResponse, mutate(WatchResponse.encode(response).finish(), random)) !==
      undefined
    );
  },
};

export const noticesRequest: Target = {
  cases: 10_000,
  run(random) {
    const selectors = () =>
      some(random, () => ({ bytes: someBytes(random), isPrefix: random.below(2) === 0 }));
    const request = NoticesRequest.create({
      header: {},
      stream: random.pick(times),
      received: random.pick(edges),
      sequence: random.pick(edges),
      subscribe: selectors(),
      unsubscribe: selectors(),
      waitMs: random.pick(edges),
      closes: random.below(2) === 0,
    });
    return (
      decodedUnlessRefused(NoticesRequest, mutate(NoticesRequest.encode(request).finish(), random)) !==
      undefined
    );
  },
};

/** The reader must return exactly the keys of the message, because a skipped notice would leave a copy stale. */
export const noticesResponse: Target = {
  cases: 10_000,
  run(random) {
    const sent = NoticesResponse.create({
      stream: random.pick(times),
      keys: fromKeys(some(random, () => someBytes(random))),
      through: random.pick(edges),
    });
    const read = decodedUnlessRefused(NoticesResponse, mutate(NoticesResponse.encode(sent).finish(), random));
    if (read === undefined) return false;
    const notices = unlessRefused(() => toNotices(read));
    if (notices !== undefined) deepEqual(fromNotices(notices, read.header!), { ...read });
    return notices !== undefined;
  },
};
