import { KvError } from '@kv/errors';
import { type WatchRequest, WatchResponse } from '@kv/proto';

import { type AnyEncoding, type CallOptions, KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';

export interface FakeWatchCall {
  readonly endpoint: string;
  readonly request: WatchRequest;
  readonly signal: AbortSignal;
  /** Sends entries, given as key: [value, timestamp, expiresAtMs]. It resolves once the client has handled them. */
  send(
    entries: Record<string, readonly [string | Buffer, number, number?]>,
    more?: Partial<WatchResponse>,
  ): Promise<void>;
  mark(syncedAtMs?: number): Promise<void>;
  fail(error?: KvError): Promise<void>;
}

/** A client of a fake cluster whose calls of `Watch` say what the test tells them to. */
export function watchingClient<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
  options: KvClientOptions<K, V> = {},
) {
  const cluster = createFakeCluster();
  const calls: FakeWatchCall[] = [];
  /** Each of these errors refuses one call. */
  const refusals: KvError[] = [];
  const pass = (ms: number) => cluster.timers.advanceAsync(ms);

  async function* watch(endpoint: string, request: WatchRequest, { signal }: CallOptions) {
    const refusal = refusals.shift();
    if (refusal !== undefined) throw refusal;
    const answers: (WatchResponse | KvError)[] = [WatchResponse.create()];
    let wake = (): void => undefined;
    const say = (answer: WatchResponse | KvError): Promise<void> => {
      answers.push(answer);
      wake();
      return pass(0);
    };
    const send: FakeWatchCall['send'] = (told, more = {}) => {
      const entries = Object.entries(told).map(([key, [value, timestamp, expiresAtMs = 0]]) => ({
        expiresAtMs,
        ...{ key: Buffer.from(key, 'latin1'), value: Buffer.from(value), version: { timestamp, node: 1 } },
      }));
      return say(WatchResponse.create({ entries, ...more }));
    };
    calls.push({
      ...{ endpoint, request, signal, send },
      mark: (syncedAtMs = cluster.nowMs()) => send({}, { syncedAtMs }),
      fail: (error = new KvError('unavailable', 'a gap')) => say(error),
    });
    for (;;) {
      const answer = answers.shift();
      if (answer instanceof KvError) throw answer;
      if (answer === undefined) await new Promise<void>((resolve) => (wake = resolve));
      else yield answer;
    }
  }

  const connect = () =>
    new KvClient(['a:1', 'b:1'], options, {
      ...cluster.ports,
      transport: {
        connect: (endpoint) => ({
          ...cluster.ports.transport!.connect(endpoint),
          watch: (request, call) => watch(endpoint, request, call),
        }),
      },
    });

  let taken = 0;

  /** Lets time pass until the next call has come. */
  async function nextCall(): Promise<FakeWatchCall> {
    for (let steps = 0; calls.length === taken; steps += 1) {
      if (steps === 2_000) throw new Error('no call came');
      await pass(steps === 0 ? 0 : 5);
    }
    taken += 1;
    return calls[taken - 1]!;
  }

  return { cluster, client: connect(), connect, calls, refusals, pass, nextCall };
}
