import { KvError } from '@kv/errors';

import { type AnyEncoding, KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';

/** Two clients of one fake cluster, and the requests of a kind that it got. */
export function twoClients<V extends AnyEncoding = 'utf8'>(options: KvClientOptions<'utf8', V> = {}) {
  const cluster = createFakeCluster();
  const connect = () => new KvClient(['a:1', 'b:1'], options, cluster.ports);
  const sent = (method: string) =>
    cluster.calls
      .filter((call) => call.method === method)
      .map(({ request }) => request as Record<string, unknown>);
  /** Lets time pass in steps, so that what a timer starts can end before the next one fires. */
  const pass = (ms: number) =>
    cluster.settle(new Promise<void>((resolve) => void cluster.timers.after(ms, resolve)));
  const settle = <T>(promise: Promise<T>): Promise<T> => cluster.settle(promise);
  return { cluster, client: connect(), other: connect(), sent, pass, settle };
}

export const answerLost = {
  failAfter: new KvError('unavailable', 'the connection was lost', { outcome: 'unknown' }),
};
export const requestLost = { fail: answerLost.failAfter };
export const refused = { fail: new KvError('unavailable', 'too few replicas', { outcome: 'not-applied' }) };
