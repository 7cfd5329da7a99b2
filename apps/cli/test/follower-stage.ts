/** Runs `kv backup --follow` with a cluster whose watches say what the test tells them to. */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvError } from '@kv/errors';

import { backUp, changes, clusterMs, source, startMs, version } from './backup-stage.js';

export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(1);
}

/** Starts a follower. Each step resolves once the newest watch has handled it. */
export function follow(io = {}, words: string[] = []) {
  const watches: { events: object[]; isOver: boolean; options: object }[] = [];
  changes.watch = async function* ({ signal, ...options }: { signal: AbortSignal }) {
    const watch = { events: [] as object[], isOver: false, options };
    watches.push(watch);
    signal.addEventListener('abort', () => (watch.isOver = true));
    for (; ; watch.events.shift()) {
      await until(() => watch.events.length > 0 || signal.aborted);
      signal.throwIfAborted();
      yield watch.events[0];
    }
  } as never;
  const end = new AbortController();
  const result = backUp(['--follow', ...words], {
    signal: end.signal,
    sleep: (_: number, signal: AbortSignal) => sleep(1, 0, { signal }),
    ...io,
  });
  let hasEnded = false;
  void result.then(() => (hasEnded = true));
  const send = async (event: object): Promise<void> => {
    await until(() => watches.length > 0);
    const watch = watches.at(-1)!;
    watch.events.push(event);
    await until(() => watch.events.length === 0 || hasEnded);
  };
  return {
    ...{ watches, result },
    put: (key: string, value: string) =>
      send({ type: 'put', key: Buffer.from(key), value: Buffer.from(value), version }),
    gone: (key: string) => send({ type: 'gone', key: Buffer.from(key) }),
    stale: () => send({ type: 'stale', error: new KvError('unavailable', 'a gap') }),
    mark: (afterMs: number, lateMs = 0, wholeness: { isWhole?: boolean } = { isWhole: true }) => {
      source.nowMs = startMs + afterMs + lateMs;
      return send({ type: 'synced', atMs: clusterMs() - lateMs, ...wholeness });
    },
    stop: () => {
      end.abort();
      return result;
    },
  };
}
