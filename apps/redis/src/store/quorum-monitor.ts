/**
 * Keeps asking the cluster whether every key has a quorum. The first failed check puts the quorum in doubt, and sets the time at
 * which it counts as lost. Any later sign of a quorum ends both. The nodes answer these checks outside their limit on work, so overload does
 * not fail them.
 */
import {
  checkTimeoutMs,
  layoutCheckIntervalMs,
  quorumCheckIntervalMs,
  quorumCheckTimeoutMs,
  quorumRefusedMs,
  quorumShakyMs,
  quorumSilentMs,
  stalledSweepMs,
} from '../limits.js';
import type { Client, ResolvedPorts } from '../ports.js';
import type { Lease, Stores } from './stores.js';

export interface QuorumMonitorOptions {
  /** Without this option the quorum can be in doubt, but never counts as lost. */
  readonly closesInOutage: boolean;
  readonly waitMsMax: number;
}

interface Doubt {
  readonly reason: string;
  lostAtMs: number;
}

export class QuorumMonitor {
  readonly #options: QuorumMonitorOptions;
  readonly #ports: Pick<ResolvedPorts, 'clock' | 'report'>;
  #doubt: Doubt | undefined;
  /** The checks need credentials that the cluster accepts. This lease keeps a user's store open after that user's last connection. */
  #lease: Lease | undefined;
  #isChecking = false;
  #checkedAtMs = -Infinity;
  #shakyUntilMs = -Infinity;
  #sweptAtMs = Infinity;
  #describedAtMs = -Infinity;
  #hasOneReplicaSet = true;

  constructor(options: QuorumMonitorOptions, ports: Pick<ResolvedPorts, 'clock' | 'report'>) {
    this.#options = options;
    this.#ports = ports;
  }

  /** Returns whether a check has failed in the last seconds. */
  get isShaky(): boolean {
    return this.#checkedAtMs < this.#shakyUntilMs;
  }

  /** The monotonic time at which the gateway closes, unless the quorum returns. Every command must be answered by then. */
  get lostAtMs(): number {
    return this.#doubt?.lostAtMs ?? Infinity;
  }

  /** Says why the quorum counts as lost, if it does. */
  get loss(): string | undefined {
    return this.#ports.clock.monotonicMs() >= this.lostAtMs ? this.#doubt?.reason : undefined;
  }

  /** Makes the first check. A gateway that starts during an outage has no client to be patient for. */
  async start(stores: Stores): Promise<void> {
    if (!this.#options.closesInOutage) return;
    await stores.own.store.check();
    // This check also opens the connections, which takes several round trips to a far node.
    const reason = await this.#findFault(stores, checkTimeoutMs);
    if (reason !== undefined) this.#doubt = { reason, lostAtMs: -Infinity };
  }

  /** A command that succeeds proves the quorum of its own key. That says nothing about keys with other owners. */
  noteSuccess(): void {
    if (this.#hasOneReplicaSet) this.#doubt = undefined;
  }

  sweep(stores: Stores, monotonicMs: number): void {
    if (!this.#options.closesInOutage && this.#options.waitMsMax === 0) return;
    if (this.#options.closesInOutage) this.#excuseStall(monotonicMs);
    if (this.#isChecking || monotonicMs - this.#checkedAtMs < quorumCheckIntervalMs) return;
    this.#isChecking = true;
    this.#checkedAtMs = monotonicMs;
    void this.#check(stores)
      .catch(this.#ports.report)
      .finally(() => (this.#isChecking = false));
  }

  /** A gateway whose own event loop stood still could not hear the nodes, so that time does not count. */
  #excuseStall(monotonicMs: number): void {
    const gapMs = monotonicMs - this.#sweptAtMs;
    this.#sweptAtMs = monotonicMs;
    if (this.#doubt === undefined || gapMs <= stalledSweepMs) return;
    this.#doubt.lostAtMs = Math.min(this.#doubt.lostAtMs + gapMs, monotonicMs + quorumSilentMs);
  }

  async #check(stores: Stores): Promise<void> {
    const reason = await this.#findFault(stores);
    if (reason === undefined) {
      this.#doubt = undefined;
      return;
    }
    const monotonicMs = this.#ports.clock.monotonicMs();
    this.#shakyUntilMs = monotonicMs + quorumShakyMs;
    // A quick failure is a refused connection, or the nodes' own word. Nodes that are silent may only be slow.
    const wasQuick = monotonicMs - this.#checkedAtMs < quorumCheckTimeoutMs / 2;
    const patienceMs = wasQuick ? quorumRefusedMs : quorumSilentMs;
    this.#doubt ??= { reason, lostAtMs: this.#options.closesInOutage ? monotonicMs + patienceMs : Infinity };
  }

  /** Resolves with the reason why some keys cannot be read, or with `undefined`. A full cluster still has its quorum. */
  async #findFault(stores: Stores, timeoutMs = quorumCheckTimeoutMs): Promise<string | undefined> {
    if (this.#lease?.store.isAccepted !== true) {
      this.#lease?.release();
      this.#lease = stores.leaseAccepted();
    }
    if (this.#lease === undefined) return this.#findFaultBeforeLogin(stores);
    const { client } = this.#lease.store;
    const { canRead, reason } = await client.health({ timeoutMs });
    if (!canRead) return reason;
    void this.#learnLayout(client);
    return undefined;
  }

  /** The nodes tell nothing to a gateway without a token, but their refusal shows that one of them is there. */
  async #findFaultBeforeLogin(stores: Stores): Promise<string | undefined> {
    if (!this.#options.closesInOutage) return undefined;
    const { store } = stores.own;
    await store.authenticate(quorumCheckTimeoutMs).catch(() => undefined);
    if (store.isAccepted) return this.#findFault(stores);
    return store.isRefused ? undefined : 'no node is ready';
  }

  async #learnLayout(client: Client): Promise<void> {
    const monotonicMs = this.#ports.clock.monotonicMs();
    if (monotonicMs - this.#describedAtMs < layoutCheckIntervalMs) return;
    this.#describedAtMs = monotonicMs;
    const cluster = await client.describe({ timeoutMs: checkTimeoutMs }).catch(() => undefined);
    if (cluster !== undefined) this.#hasOneReplicaSet = cluster.members.length <= cluster.replicationFactor;
  }
}
