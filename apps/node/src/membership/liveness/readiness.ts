import { KvError } from '@kv/errors';
import type { ClockFence, HybridLogicalClock } from '@kv/hlc';
import { majorityOf, ownerLists } from '@kv/membership';

import { allQuorumsWaitMs, lookAgainMsMax, reachedByPeersMs } from '../../limits.js';
import type { Logger, NodePorts, Timers } from '../../ports.js';
import type { ViewKeeper } from '../views/view-keeper.js';
import { Probe, type ProbedPeer, type ProbeTiming } from './probe.js';
import { ProbeList, type ProbeListPorts } from './probe-list.js';

export interface ReadinessPorts extends ProbeListPorts {
  readonly peers: { probed(): readonly ProbedPeer[] };
  readonly views: Pick<ViewKeeper, 'self' | 'view' | 'isMember' | 'listen'>;
  readonly changer: ProbeListPorts['changer'] & { leadsChange(): boolean };
  readonly hlc: HybridLogicalClock;
  readonly clockFence: ClockFence;
  /** Tells whether this member counts in quorums. */
  readonly membership: { isAdmitted(): boolean };
  readonly clock: NodePorts['clock'];
  readonly timers: Timers;
  readonly logger: Logger;
}

export interface ReadinessOptions extends ProbeTiming {
  readonly clockSampleIntervalMs: number;
}

/**
 * Decides whether this node should be sent requests. It serves once it and a quorum of every partition's owners reach each
 * other, its peers know its data directory, and its clock may issue versions. It then serves until it stops. Losing a quorum
 * later does not change that, because the other nodes would be no better off. Requests then fail by themselves, and say why.
 *
 * After `allQuorumsWaitMs`, the quorums of its own partitions suffice. Otherwise two dead owners of one
 * replica set would keep every restarted node from serving the keys of all other sets.
 *
 * A rolling restart stops the next node as soon as this one serves. So this node waits a moment for all running peers, not
 * only for a quorum: the remaining ones must reach it without the one that stops.
 */
export class Readiness {
  #state: 'starting' | 'serving' | 'stopped' = 'starting';
  readonly #ports: ReadinessPorts;
  readonly #clockSampleIntervalMs: number;
  readonly #probe;
  #tell: (serving: boolean) => void = () => undefined;
  #cancelTimer: () => void = () => undefined;
  #cancelLook: () => void = () => undefined;
  /** The peers that may be running, but are not yet connected with this member in both directions. */
  readonly #awaited: Set<number>;
  #cancelWait: (() => void) | undefined;
  #hasWaited = false;
  #startedAtMs = 0;
  /** Whether the health service says SERVING. */
  #isAnnounced = false;
  #settle: { resolve(): void; reject(error: unknown): void } | undefined;
  readonly #reached: Promise<void>;

  constructor(options: ReadinessOptions, ports: ReadinessPorts) {
    this.#ports = ports;
    this.#clockSampleIntervalMs = options.clockSampleIntervalMs;
    this.#awaited = new Set(ports.peers.probed().map(({ number }) => number));
    const probeList = new ProbeList(ports);
    this.#probe = new Probe(options, {
      ...ports,
      onAnswer: ({ number }) => this.#heard(number),
      onSilence: ({ number }) => {
        this.#awaited.delete(number);
        this.#look();
      },
      isSettled: () => this.#state === 'serving' && !ports.changer.leadsChange(),
      probeList: () => probeList.now(),
    });
    this.#reached = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
    this.#reached.catch(() => undefined); // A rejection that nobody awaits must not end the process.
  }

  isServing(): boolean {
    return this.#state === 'serving';
  }

  /** Resolves once the node serves. It rejects with KvError `closed` if the node is stopped first. */
  reached(): Promise<void> {
    return this.#reached;
  }

  /** Begins to probe peers, and calls `tell` whenever the answer of the health service should change. */
  start(tell: (serving: boolean) => void): void {
    this.#tell = tell;
    this.#startedAtMs = this.#ports.clock.monotonicMs();
    this.#sampleClock();
    this.#ports.views.listen({ onView: () => this.#follow() });
    this.#follow();
  }

  /** Notes that this member now counts in quorums. */
  admitted(): void {
    this.#look();
  }

  /** Notes that a peer has called this member. */
  reachedBy(member: number): void {
    this.#ports.peerStates.of(member).hasCalled = true;
    this.#heard(member);
  }

  /** Stops serving and probing. */
  stop(): void {
    if (this.#state === 'stopped') return;
    this.#state = 'stopped';
    this.#tell(false);
    this.#cancelTimer();
    this.#cancelLook();
    this.#cancelWait?.();
    this.#probe.stop();
    this.#settle?.reject(new KvError('closed', 'the node was stopped'));
  }

  #follow(): void {
    if (this.#state === 'stopped') return;
    this.#probe.start(this.#ports.peers.probed());
    this.#look();
  }

  /** Returns how long it takes until the quorums that this node reaches now suffice, or Infinity. */
  #quorumsSufficeInMs(): number {
    const { self, view, isMember } = this.#ports.views;
    if (!isMember) return Infinity;
    const isConnected = (member: number): boolean =>
      member === self || this.#ports.peerStates.of(member).isConnected;
    const hasQuorum = (owners: readonly number[]): boolean =>
      owners.filter(isConnected).length >= majorityOf(owners);
    const all = [...new Set(ownerLists(view.layout))];
    if (all.every(hasQuorum)) return 0;
    const own = all.filter((owners) => owners.includes(self));
    if (own.length === 0 || !own.every(hasQuorum)) return Infinity;
    return this.#startedAtMs + allQuorumsWaitMs - this.#ports.clock.monotonicMs();
  }

  #heard(member: number): void {
    if (this.#state !== 'starting') return;
    // A peer that was too slow for the first probe is there after all, so it is awaited again.
    if (this.#ports.peerStates.of(member).isConnected) this.#awaited.delete(member);
    else this.#awaited.add(member);
    this.#look();
  }

  #look(): void {
    if (this.#state !== 'starting' || !this.#ports.membership.isAdmitted()) return;
    const quorumsInMs = this.#quorumsSufficeInMs();
    if (quorumsInMs === Infinity) return;
    // Writes would be refused until the clock has passed what may have been issued before the restart.
    const readyInMs = Math.max(quorumsInMs, this.#ports.hlc.readyInMs());
    if (readyInMs > 0) {
      this.#lookAgainIn(readyInMs);
      return;
    }
    if (this.#awaited.size > 0 && !this.#hasWaited) {
      this.#cancelWait ??= this.#ports.timers.after(reachedByPeersMs, () => {
        this.#hasWaited = true;
        this.#look();
      });
      return;
    }
    this.#cancelWait?.();
    this.#state = 'serving';
    this.#announce();
    this.#ports.logger.info({}, 'serving');
    this.#settle?.resolve();
  }

  /** A rolling restart must not go on beside a member whose clock is wrong, because that member refuses writes. */
  #announce(): void {
    if (this.#state !== 'serving' || this.#isAnnounced || this.#ports.clockFence.verdict() !== 'ok') return;
    this.#isAnnounced = true;
    this.#tell(true);
  }

  /** Keeps one timer, however many answers arrive meanwhile. A long wait is cut into steps, in case the clock is corrected. */
  #lookAgainIn(waitMs: number): void {
    this.#cancelLook();
    const delayMs = Math.min(waitMs, lookAgainMsMax);
    this.#cancelLook = this.#ports.timers.after(delayMs, () => this.#look());
  }

  #sampleClock(): void {
    this.#ports.clockFence.sample();
    this.#announce();
    this.#cancelTimer = this.#ports.timers.after(this.#clockSampleIntervalMs, () => this.#sampleClock());
  }
}
