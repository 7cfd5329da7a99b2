import { isKvError, type KvError } from '@kv/client';

import type { Database } from '../database.js';
import { checkIntervalMs, checkTimeoutMs, outageMs } from '../limits.js';
import type { Client, Clock, ResolvedPorts } from '../ports.js';
import type { ClockOffset } from './clock-offset.js';
import { hasUsers, OpenCluster } from './cluster-users.js';
import { Executor } from './executor.js';
import { isPassing } from './failures.js';
import type { Queues, QueuesPorts } from './queues.js';
import { Rivals } from './rivals.js';
import { Throttle } from './throttle.js';
import { Usage } from './usage.js';
import type { WaveRunner } from './wave-runner.js';

export type StorePorts = ResolvedPorts & Pick<QueuesPorts, 'offset' | 'kept' | 'quorum'>;

export interface StoreOptions {
  readonly endpoints: readonly string[];
  readonly databases: readonly Database[];
  /** The store counts as accepted only if the cluster has users. */
  readonly needsUsers: boolean;
}

/** The cluster as one user sees it. All connections with the same token share it. */
export class Store {
  readonly client: Client;
  readonly queues: Queues;
  readonly waves: WaveRunner;
  readonly throttle: Throttle;
  readonly rivals: Rivals;
  readonly usage: Usage;
  readonly #options: StoreOptions;
  readonly #executor: Executor;
  readonly #clock: Clock;
  readonly #offset: ClockOffset;
  #isAccepted = false;
  /** Why the last check failed. */
  #failure: KvError | undefined;
  #checkedAtMs = -Infinity;
  #answeredAtMs = -Infinity;
  #check: Promise<void> | undefined;

  constructor(client: Client, options: StoreOptions, ports: StorePorts) {
    const { clock } = ports;
    this.client = client;
    this.#options = options;
    this.usage = new Usage(client, options.databases, ports);
    this.rivals = new Rivals(ports);
    this.#clock = clock;
    this.#offset = ports.offset;
    this.throttle = new Throttle(client, clock);
    this.#executor = new Executor({
      ...ports,
      client,
      onSuccess: () => {
        this.#answeredAtMs = clock.monotonicMs();
        ports.quorum.noteSuccess();
      },
      onFailure: (error) => {
        if (error.code === 'unauthenticated') this.#note(error);
        this.waves.noteFailure(error);
      },
    });
    this.queues = this.#executor.queues;
    this.waves = this.#executor.waves;
  }

  get farthestRoundTripMs(): number {
    return this.#offset.farthestRoundTripMs;
  }

  /** Returns whether the cluster accepted this store's credentials when it last answered. */
  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** Returns whether the last check has shown that the cluster refuses this store's credentials. */
  get isRefused(): boolean {
    return this.#failure?.code === 'unauthenticated';
  }

  /** Returns whether `authenticate` must precede each command, because a cluster without users would carry it out. */
  get isLocked(): boolean {
    return this.#options.needsUsers && !this.#isAccepted;
  }

  /** Returns the refusal if the last check has shown that the cluster lacks the users that this store needs. */
  get openCluster(): OpenCluster | undefined {
    return this.#failure instanceof OpenCluster ? this.#failure : undefined;
  }

  /** Returns the last error if no node has answered for `outageMs`. A refusal of the credentials counts as an answer. */
  get outage(): KvError | undefined {
    if (this.#failure === undefined || this.isRefused) return undefined;
    return this.#clock.monotonicMs() - this.#answeredAtMs > outageMs ? this.#failure : undefined;
  }

  /** Returns whether `outage` is unknown or stale, so that `check` must be called before it is read. */
  get needsCheck(): boolean {
    return this.#checkedAtMs === -Infinity || (this.isRefused && this.#isCheckDue);
  }

  /**
   * Asks the cluster whether it accepts the credentials. While the cluster is unreachable, its last answer still applies.
   *
   * @throws KvError
   */
  async authenticate(timeoutMs: number): Promise<void> {
    try {
      await this.client.ready({ timeoutMs });
      if (this.#options.needsUsers && !(await this.hasUsers(timeoutMs))) throw new OpenCluster();
      this.#note(undefined);
    } catch (error) {
      if (!isKvError(error)) throw error;
      this.#note(error);
      if (!this.#isAccepted) throw error;
    }
  }

  /** @throws KvError */
  hasUsers(timeoutMs: number): Promise<boolean> {
    return hasUsers(this.client, this.#options.endpoints, timeoutMs);
  }

  /** Brings `isAccepted` and `outage` up to date. */
  check(): Promise<void> {
    return (this.#check ??= this.authenticate(checkTimeoutMs)
      .catch(() => undefined)
      .finally(() => (this.#check = undefined)));
  }

  sweep(monotonicMs: number): void {
    // Refused credentials are checked only on demand, because every refusal shows in the nodes' metrics.
    if (this.#isCheckDue && !this.isRefused) void this.check();
    if (this.#isAccepted) this.#offset.refresh(this.client, monotonicMs);
    this.#executor.sweep(monotonicMs);
    this.throttle.sweep(monotonicMs);
  }

  get #isCheckDue(): boolean {
    return this.#clock.monotonicMs() - this.#checkedAtMs >= checkIntervalMs;
  }

  #note(failure: KvError | undefined): void {
    this.#failure = failure;
    this.#isAccepted = failure === undefined || (this.#isAccepted && isPassing(failure));
    this.#checkedAtMs = this.#clock.monotonicMs();
    if (failure === undefined || this.isRefused) this.#answeredAtMs = this.#checkedAtMs;
  }
}
