/** What the console reads under one user's permissions: the job queues, and the largest prefixes. Users share none of it. */
import { allowManyListeners } from '@kv/arguments';
import type { QueueChange, QueueView } from '@kv/console';
import { type QueueSurvey, surveyQueues } from '@kv/doctor';
import { KvError } from '@kv/errors';
import type { UsageResponse } from '@kv/proto';
import type { QueueStats } from '@kv/queue';

import { timeoutMetadataKey } from '../messages/call-options.js';
import { noBytes } from '../messages/wire-bytes.js';
import type { NodePorts } from '../ports.js';
import { localPrincipal } from '../security/principal.js';
import type { CallContext, NodeServices } from '../transport.js';
import { CachedRead } from './cached-read.js';
import { unmetered } from './http.js';
import type { QueueAccess } from './queue-access.js';

export interface UserReadsPorts extends Pick<NodePorts, 'clock' | 'timers' | 'random'> {
  readonly services: Pick<NodeServices, 'kv' | 'cluster'>;
}

/** The stats of a queue, with the monotonic time at which their read began. */
type DatedStats = QueueStats & { readonly readAtMs: number };

interface Reads {
  readonly usage: CachedRead<UsageResponse>;
  readonly survey: CachedRead<QueueSurvey<DatedStats>>;
  readonly opened: Map<string, CachedRead<DatedStats & QueueView>>;
  cancelEviction?: () => void;
}

/**
 * The time in which the console reads all job queues, or reads or changes one.
 * It is the default of `kv doctor`, so both check about as many queues.
 */
const consoleQueuesTimeoutMs = 5_000;

/** The overview waits this long for a user's first read of the queues, and then says that it is still checking them. */
const consoleFirstReadWaitMs = 500;

/** What was read for a user is dropped when that user's consoles have not asked for this long. It exceeds the rest after a read of queues. */
const consoleReadsKeptMs = 30_000;

/** The first range waits for the nodes to sort their keys, which may take longer than a request usually gets. */
const metadata = new Map([[timeoutMetadataKey, String(2 * consoleQueuesTimeoutMs)]]);

const queuePrefix = Buffer.from('queue:');

export class UserReads {
  readonly #ports: UserReadsPorts;
  readonly #byUser = new Map<string, Reads>();
  readonly #inFlight = new Set<AbortController>();

  constructor(ports: UserReadsPorts) {
    this.#ports = ports;
  }

  /** Returns undefined while the user's first read is in flight. */
  usage(context: CallContext): Promise<UsageResponse | undefined> {
    const { usage } = this.#readsOf(context);
    const read = () =>
      this.#timed(context, (timed) => this.#ports.services.cluster.usage({ prefix: noBytes }, timed));
    return this.#soon(usage, usage.current(read));
  }

  /** Returns undefined while the user's first read is in flight. */
  async queues(context: CallContext): Promise<QueueSurvey<QueueStats> | undefined> {
    const reads = this.#readsOf(context);
    const survey = await this.#soon(reads.survey, this.#survey(reads, context));
    if (survey === undefined) return undefined;
    // An open queue is read again after a change, and the findings must not contradict it.
    const queues = new Map(survey.queues);
    for (const [name, { last }] of reads.opened)
      if (last !== undefined && last.readAtMs >= (queues.get(name)?.readAtMs ?? Infinity))
        queues.set(name, last);
    return { ...survey, queues };
  }

  /** Returns undefined for a queue that a whole survey has not found. No name makes a cluster without queues sort its keys. */
  async queue(name: string, context: CallContext): Promise<QueueView | undefined> {
    const reads = this.#readsOf(context);
    const { queues, failure } = reads.survey.last ?? (await this.#survey(reads, context));
    if (!queues.has(name) && failure === undefined) return undefined;
    if (queues.size === 0) throw new KvError('unavailable', `the job queues were not read: ${failure}`);
    const opened = reads.opened.getOrInsertComputed(name, () => new CachedRead(this.#ports.clock));
    const read = async (timed: CallContext) => {
      const access = await this.#access(unmetered(timed));
      const [stats, contents] = await Promise.all([this.#statsOf(name, access), access.contents(name)]);
      return { ...stats, ...contents };
    };
    return opened.current(() => this.#timed(context, read));
  }

  async change(change: QueueChange, context: CallContext): Promise<boolean> {
    try {
      return await this.#timed(context, async (timed) => (await this.#access(timed)).change(change));
    } finally {
      this.#readsOf(context).opened.delete(change.name);
    }
  }

  close(): void {
    for (const { cancelEviction } of this.#byUser.values()) cancelEviction?.();
    for (const call of this.#inFlight) call.abort();
  }

  #survey({ survey }: Reads, context: CallContext): Promise<QueueSurvey<DatedStats>> {
    const read = (timed: CallContext) => {
      let access: QueueAccess;
      return surveyQueues({
        // Measuring walks through all keys of every node, which is needless once those keys are sorted.
        hasKeys: async () =>
          (survey.last?.queues.size ?? 0) > 0 ||
          (await this.#ports.services.cluster.usage({ prefix: queuePrefix }, timed)).total?.keys !== 0,
        names: async () => {
          access = await this.#access(unmetered(timed));
          return access.names();
        },
        statsOf: (name) => this.#statsOf(name, access),
        signal: timed.signal,
        timeoutMs: consoleQueuesTimeoutMs,
      });
    };
    return survey.current(() => this.#timed(context, read));
  }

  async #statsOf(name: string, access: QueueAccess): Promise<DatedStats> {
    const readAtMs = this.#ports.clock.monotonicMs();
    return { ...(await access.stats(name)), readAtMs };
  }

  async #access(context: CallContext): Promise<QueueAccess> {
    // The queue is loaded only when a console needs it, so that other nodes do not pay for it.
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- the same rules apply to the imported file
    const loaded = await import('./queue-access.js');
    return new loaded.QueueAccess({ ...this.#ports, kv: this.#ports.services.kv, context });
  }

  /** Runs the work under a time limit of its own, because it may outlast the request that began it. */
  async #timed<Result>(context: CallContext, work: (timed: CallContext) => Promise<Result>): Promise<Result> {
    const call = new AbortController();
    allowManyListeners(call.signal);
    const cancel = this.#ports.timers.after(consoleQueuesTimeoutMs, () => call.abort());
    this.#inFlight.add(call);
    try {
      return await work({ ...context, signal: call.signal, metadata });
    } catch (cause) {
      if (!call.signal.aborted) throw cause;
      throw new KvError('timeout', `the cluster has not answered within ${consoleQueuesTimeoutMs} ms`, {
        cause,
      });
    } finally {
      this.#inFlight.delete(call);
      cancel();
      call.abort();
    }
  }

  /** The overview must not wait for a slow read, so it gets the result before that. */
  async #soon<Value>(cached: CachedRead<Value>, reading: Promise<Value>): Promise<Value | undefined> {
    const { promise, resolve } = Promise.withResolvers<unknown>();
    reading.then(resolve, resolve);
    if (cached.last === undefined)
      await promise.finally(this.#ports.timers.after(consoleFirstReadWaitMs, () => resolve(undefined)));
    return cached.last;
  }

  /** The key has the readable prefixes beside the name, so that a user who loses a permission sees nothing that it gave. */
  #readsOf({ principal = localPrincipal }: CallContext): Reads {
    const { clock, timers } = this.#ports;
    const who = principal.identity();
    const key = who.kind === 'user' ? JSON.stringify([who.name, who.grants.prefixes('read')]) : who.kind;
    const reads = this.#byUser.getOrInsertComputed(key, () => ({
      usage: new CachedRead(clock),
      // Finding that there is no queue walks all keys of every node.
      survey: new CachedRead(clock, ({ queues, failure }) => queues.size === 0 && failure === undefined),
      opened: new Map(),
    }));
    reads.cancelEviction?.();
    reads.cancelEviction = timers.after(consoleReadsKeptMs, () => this.#byUser.delete(key));
    return reads;
  }
}
