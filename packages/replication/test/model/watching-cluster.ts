import type { KvError } from '@kv/errors';
import { createSeededRandom } from '@kv/testing';
import type { KeySelector, WatchPage } from '@kv/watch';

import { type NoticesRequest, Notifier, ReplicaUnreachable, Watches } from '../../src/index.js';
import { bytes, type ClusterOptions, createCluster, textOf } from './cluster.js';

/** A cluster whose first member serves watches. */
export async function createWatchingCluster(options: ClusterOptions = {}) {
  const cluster = await createCluster({ updates: 'forwarded', ...options });
  const { members, timers } = cluster;
  const { coordinator } = members[0]!;
  const random = createSeededRandom(1);
  const notifiers = members.map(({ engine }) => new Notifier({ engine, timers, random }));
  const state = {
    epochs: members.map(() => 1),
    silent: [] as number[],
    probes: 0,
    isBusy: false,
    refusal: undefined as KvError | undefined,
    asked: [] as (NoticesRequest & { member: number })[],
  };
  const watches = new Watches({
    ...{ coordinator, timers, clock: cluster.clock },
    askForNotices: (member, request, timeoutMs) =>
      new Promise((resolve, reject) => {
        const target = members[member - 1]!;
        if (target.link === 'down') throw new ReplicaUnreachable('down', { sent: false });
        state.asked.push({ ...request, member });
        const cancel = timers.after(timeoutMs, () => reject(new ReplicaUnreachable('late', { sent: true })));
        notifiers[member - 1]!.answer(request)
          .then(
            (notices) => target.link === 'up' && resolve({ ...notices, epoch: state.epochs[member - 1]! }),
            reject,
          )
          .finally(() => target.link === 'up' && cancel());
      }),
    silentMembers: () => state.silent,
    isHealthy: (member) => members[member - 1]!.link === 'up' && !state.silent.includes(member),
    probeNow: () => void (state.probes += 1),
    isBusy: () => state.isBusy,
    cuts: { take: () => Promise.reject(new Error('the model has no images')) },
    epoch: () => 1,
    refusal: () => state.refusal,
  });

  async function settled<T>(promise: Promise<T>): Promise<T> {
    promise.catch(() => undefined);
    await timers.advanceAsync(30);
    return promise;
  }

  return {
    ...cluster,
    ...{ watches, notifiers, state, coordinator, settled },
    pass: (ms: number) => timers.advanceAsync(ms),
    put: (key: string, value: string | Uint8Array, ttlMs = 0) =>
      coordinator.put({
        ...{ key: bytes(key), value: typeof value === 'string' ? bytes(value) : value, ttlMs },
        ...{ consistency: 'quorum', wantPrevious: false },
      }),
    delete: (key: string) =>
      coordinator.delete({ key: bytes(key), consistency: 'quorum', wantPrevious: false }),
    follow: (selector: KeySelector, options = {}) => follow(watches, selector, options),
  };
}

export const prefix = (text: string): KeySelector => ({ bytes: bytes(text), isPrefix: true });
export const key = (text: string): KeySelector => ({ bytes: bytes(text), isPrefix: false });

/** Reads a watch in the background, unless it is paused. */
function follow(watches: Watches, selector: KeySelector, options: { isBatched?: boolean }) {
  const end = new AbortController();
  let resume = (): void => undefined;
  const reader = {
    pages: [] as WatchPage[],
    error: undefined as KvError | undefined,
    isPaused: false,
    /** Returns the events since the last call, as `key=value`, `key gone` and `mark`. */
    take: () =>
      reader.pages
        .splice(0)
        .flatMap(({ entries, gone, syncedAtMs }) => [
          ...entries.map((entry) => `${textOf(entry.key)}=${textOf(entry.value)}`),
          ...gone.map((each) => `${textOf(each)} gone`),
          ...(syncedAtMs === 0 ? [] : ['mark']),
        ]),
    resume: () => {
      reader.isPaused = false;
      resume();
    },
    leave: () => end.abort(),
  };
  void (async () => {
    for await (const page of watches.watch([selector], { ...options, signal: end.signal })) {
      reader.pages.push(page);
      if (reader.isPaused) await new Promise<void>((resolve) => (resume = resolve));
    }
  })().catch((error: unknown) => (reader.error = error as KvError));
  return reader;
}
