/**
 * Leaves a node behind a proxy that answers, but reaches no quorum (protocol rule *Silent streams*). Neither a ping nor a
 * check shows which node would do better. So the key that has failed is probed on the stream of batches, and
 * then on spare streams.
 */
import { backoffMs } from '@kv/arguments';
import { ConsistencyLevel, Operation, type OperationResult } from '@kv/proto';

import { contactTimeoutMs } from '../../limits/health.js';
import type { TimePorts } from '../../ports.js';
import type { ClientConnection, StreamPing } from '../../transport/transport.js';
import type { StreamMonitor } from './stream-monitor.js';

/** The spares of one search follow each other at once, since a proxy takes its nodes in turn. */
const sparesPerSearch = 3;

/** The pause between two searches doubles while no spare does better, because each costs a connection. */
const pauseMsFirst = 500;
const pauseMsMax = 8_000;

/** Stands in for an empty prefix, which is no valid key. */
const anyKey = Buffer.of(0);

/** A key that the user has a right to, and whether that is the right to write. */
interface Probe {
  readonly key: Buffer;
  readonly isWrite: boolean;
}

interface Suspect {
  readonly probeKey: Buffer;
  readonly isWrite: boolean;
}

type Stream = Pick<StreamMonitor, 'isOn' | 'waitMs'>;

export class QuorumMonitor {
  readonly #connection: ClientConnection;
  readonly #stream: Stream;
  readonly #ports: TimePorts;
  /** A spare has to serve this key too. Otherwise a split cluster would send the client to and fro. */
  #lastServed: Probe | undefined;
  #searchAtMs = -Infinity;
  #searchesInVain = 0;
  #isClosed = false;
  #endAsking = (): void => undefined;

  constructor(connection: ClientConnection, stream: Stream, ports: TimePorts) {
    this.#connection = connection;
    this.#stream = stream;
    this.#ports = ports;
  }

  served({ key, isWrite, consistency }: Probe & { readonly consistency: ConsistencyLevel }): void {
    if (this.#stream.isOn && key.length > 0 && consistency !== ConsistencyLevel.ONE)
      this.#lastServed = { key, isWrite };
  }

  /** Called when an attempt is late or has failed, in a way that a missing quorum would explain. */
  suspect({ probeKey: key, isWrite }: Suspect, nowMs: number): void {
    if (!this.#stream.isOn || nowMs < this.#searchAtMs) return;
    if (nowMs - this.#searchAtMs > pauseMsMax) this.#searchesInVain = 0;
    this.#searchAtMs = Infinity;
    const ping = this.#connection.pingStream!();
    void this.#search(ping, { key, isWrite }).then((wasInVain) => {
      ping.close();
      this.#searchesInVain = wasInVain ? this.#searchesInVain + 1 : 0;
      const pauseMs = backoffMs(this.#searchesInVain, { firstMs: pauseMsFirst, maxMs: pauseMsMax });
      this.#searchAtMs = this.#ports.clock.monotonicMs() + pauseMs;
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#endAsking();
  }

  /** Resolves to true if the node lacks a quorum, and no spare does better. */
  async #search(ping: StreamPing, failed: Probe): Promise<boolean> {
    const own = this.#connection.exchange.bind(this.#connection);
    const spare = ping.askSpare?.bind(ping);
    const [result] = await this.#ask(own, [failed]);
    if (spare === undefined || (result?.error?.required ?? 0) === 0) return false;
    for (let spares = 0; spares < sparesPerSearch; spares += 1) {
      const probes = [failed, this.#lastServed ?? failed];
      const served = countServed(await this.#ask(spare, probes));
      if (served === 0) continue;
      // The node is asked again, since the quorum may have returned for all nodes meanwhile.
      if (served <= countServed(await this.#ask(own, probes))) continue;
      ping.changeOver();
      this.#lastServed = failed;
      return false;
    }
    return true;
  }

  /** Resolves to the results that have arrived in time, in any order. */
  #ask(send: ClientConnection['exchange'], probes: readonly Probe[]): Promise<OperationResult[]> {
    const results: OperationResult[] = [];
    if (this.#isClosed) return Promise.resolve(results);
    return new Promise((resolve) => {
      const end = (): void => {
        cancelTimer();
        for (const index of probes.keys()) exchange.cancel(index);
        resolve(results);
      };
      this.#endAsking = end;
      const cancelTimer = this.#ports.timers.after(this.#stream.waitMs, end);
      const exchange = send(probes.map(operationOf), {
        onResult: (_, result) => results.push(result),
        onResultsEnd: () => results.length === probes.length && end(),
        onFailure: end,
      });
    });
  }
}

/** Both requests need a quorum and change nothing. A user who may only write gets a ticket, but no value. */
function operationOf({ key, isWrite }: Probe): Operation {
  const get = { key: key.length > 0 ? key : anyKey, consistency: ConsistencyLevel.QUORUM, omitValue: true };
  return Operation.create({ timeoutMs: contactTimeoutMs, ...(isWrite ? { ticket: { key } } : { get }) });
}

function countServed(results: readonly OperationResult[]): number {
  return results.filter(({ error }) => error === undefined).length;
}
