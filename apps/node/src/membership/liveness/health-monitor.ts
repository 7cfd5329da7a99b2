/**
 * Judges from probes which members are sick, this one included (rule 59). A sick member is alive, and may even answer clients, but an
 * operation would wait for it in vain. No guarantee depends on the verdict: it only decides who is asked, and how long.
 */
import { majorityOf, ownerLists, type View } from '@kv/membership';
import { type Health, ReplicaUnreachable } from '@kv/replication';

import { urgentProbeIntervalMs } from '../../limits.js';
import type { Clock, Logger } from '../../ports.js';
import type { ViewKeeper } from '../views/view-keeper.js';
import { DiskProbe, type DiskProbePorts } from './disk-probe.js';
import type { PeerStates } from './peer-state.js';

export interface HealthMonitorPorts extends Omit<DiskProbePorts, 'onChange'> {
  readonly views: Pick<ViewKeeper, 'self' | 'view' | 'listen'>;
  readonly peerStates: PeerStates;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Probes that peer now, and reports to `answered` or `missed`. */
  readonly probePeer: (member: number) => Promise<void>;
}

/** What a member says of itself in its answer to a probe. Releases before 0.4 say nothing. */
export interface HealthReport {
  readonly isSick?: boolean | undefined;
  readonly isDiskSlow?: boolean | undefined;
}

export class HealthMonitor implements Health {
  sickness: Health['sickness'] = undefined;
  /** This verdict is a set beside the peers' records, because it may hold this member, and every read asks whether it is empty. */
  readonly avoided = new Set<number>();
  readonly #ports: HealthMonitorPorts;
  readonly #disk: DiskProbe | undefined;
  /** The replica sets to which this member belongs. */
  #ownSets: readonly (readonly number[])[] = [];
  /** For each member, the functions that give up the calls which wait for it. */
  readonly #calls = new Map<number, Set<(reason: string) => void>>();
  readonly #beingProbed = new Set<number>();
  #probedAtMs = -Infinity;

  /** @param directory is undefined for a node without a disk */
  constructor(directory: string | undefined, ports: HealthMonitorPorts) {
    this.#ports = ports;
    if (directory !== undefined)
      this.#disk = new DiskProbe(directory, { ...ports, onChange: () => this.#judge() });
    this.#follow(ports.views.view);
    ports.views.listen({ onView: (view) => this.#follow(view) });
  }

  isSilent(member: number): boolean {
    return this.#ports.peerStates.of(member).isSilent;
  }

  /** Answers the probe of a peer. These probes also set the pace of the disk's probe. */
  report(): HealthReport {
    this.#disk?.probe();
    return { isSick: this.sickness !== undefined, isDiskSlow: this.#disk?.isSlow };
  }

  answered(member: number, { isSick, isDiskSlow }: HealthReport): void {
    const state = this.#ports.peerStates.of(member);
    state.answeredAtMs = this.#ports.clock.monotonicMs();
    state.isSilent = false;
    state.isDiskSlow = isDiskSlow === true;
    if (isSick === true) this.#avoid(member, 'it says that it is cut off or that its disk hangs');
    else this.avoided.delete(member);
    this.#judge();
  }

  missed(
    member: number,
    { sentAtMs, timeoutMs }: { readonly sentAtMs: number; readonly timeoutMs: number },
  ): void {
    const state = this.#ports.peerStates.of(member);
    // A probe that was lost in an outage times out after a later one has been answered.
    if (state.answeredAtMs > sentAtMs) return;
    state.isSilent = true;
    // A member that stops gracefully refuses probes at once, and still answers the calls that it has begun.
    const isTimedOut = this.#ports.clock.monotonicMs() - sentAtMs >= 0.9 * timeoutMs;
    if (isTimedOut) this.#avoid(member, `it has not answered a probe within ${timeoutMs} ms`);
    else this.avoided.add(member);
    this.#judge();
  }

  /** Avoids a member until it answers a probe. The calls that wait for it go on waiting. */
  suspect(member: number): void {
    this.avoided.add(member);
    this.#probePeer(member);
  }

  probeNow(): void {
    const { clock, views } = this.#ports;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#probedAtMs < urgentProbeIntervalMs) return;
    this.#probedAtMs = nowMs;
    const peers = new Set([...this.#ownSets.flat(), ...this.#calls.keys()]);
    peers.delete(views.self);
    for (const member of peers) this.#probePeer(member);
    if (peers.size > 0) this.#disk?.probe();
  }

  /** Settles as the call does, but rejects with `ReplicaUnreachable` as soon as a probe times out, or shows that the member is sick. */
  unlessSick<Result>(member: number, call: Promise<Result>): Promise<Result> {
    const calls = this.#calls.get(member) ?? new Set();
    this.#calls.set(member, calls);
    return new Promise((resolve, reject) => {
      const giveUp = (reason: string): void =>
        reject(new ReplicaUnreachable(`member ${member} is sick: ${reason}`, { sent: true }));
      calls.add(giveUp);
      void call.then(resolve, reject).then(() => {
        calls.delete(giveUp);
        if (calls.size === 0) this.#calls.delete(member);
      });
    });
  }

  async close(): Promise<void> {
    this.#probedAtMs = Infinity;
    await this.#disk?.close();
  }

  #avoid(member: number, reason: string): void {
    this.avoided.add(member);
    for (const giveUp of this.#calls.get(member) ?? []) giveUp(reason);
  }

  #probePeer(member: number): void {
    if (this.#beingProbed.has(member)) return;
    this.#beingProbed.add(member);
    const done = (): void => void this.#beingProbed.delete(member);
    this.#ports.probePeer(member).then(done, done);
  }

  #follow({ layout }: View): void {
    const { self } = this.#ports.views;
    this.#ownSets = [...new Set(ownerLists(layout))].filter((owners) => owners.includes(self));
    this.#judge();
  }

  #judge(): void {
    const { views, logger } = this.#ports;
    const sickness = this.#diagnose();
    if (sickness === this.sickness) return;
    this.sickness = sickness;
    if (sickness === 'disk-hangs') {
      this.avoided.add(views.self);
      logger.warn({}, 'the disk does not answer: writes are refused until it does');
    } else if (this.avoided.delete(views.self) && this.#disk?.hangs === false)
      logger.info({}, 'the disk answers again');
  }

  #diagnose(): Health['sickness'] {
    const { views, peerStates } = this.#ports;
    const sets = this.#ownSets;
    const hasQuorum = (owners: readonly number[], counts: (member: number) => boolean): boolean =>
      owners.filter(counts).length >= majorityOf(owners);
    // A node that is starting has not met its peers yet. That is no sickness, and it does not serve anyway.
    const hasMet = (member: number): boolean =>
      member === views.self || peerStates.of(member).answeredAtMs > -Infinity;
    if (!sets.some((owners) => hasQuorum(owners, hasMet))) return undefined;
    if (!sets.some((owners) => hasQuorum(owners, (member) => !this.isSilent(member)))) return 'cut-off';
    if (this.#disk?.hangs !== true) return undefined;
    // If the others cannot do without this member, as when shared storage stalls, waiting for the disk is the best that a caller can do.
    const standsIn = (member: number): boolean =>
      member !== views.self && !this.isSilent(member) && !peerStates.of(member).isDiskSlow;
    return sets.every((owners) => hasQuorum(owners, standsIn)) ? 'disk-hangs' : undefined;
  }
}
