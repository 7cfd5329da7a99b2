/**
 * Decides whether this member is sick because of its disk (rule *Failure detection*).
 * A disk that hangs is only a very slow one. What counts is the comparison with the peers:
 * if they cannot do better, as when shared storage is throttled, waiting for the disk is the best that a caller can do.
 */
import { diskComparisonMsMax, slowDiskRecoveryMs, slowDiskToleratedMs, slowSyncMs } from '../../limits.js';
import type { DiskProbe } from './disk-probe.js';
import type { PeerState } from './peer-state.js';

type PeerDisk = Pick<PeerState, 'syncMs' | 'isDiskSlow'>;

export class DiskVerdict {
  isSick = false;
  /** Is true while the verdict needs fresh figures of this disk and of the peers' disks. */
  isComparing = false;
  /** The part of the disk's `slowForMs` during which the peers were faster. */
  #behindMs = 0;
  #slowForMs = 0;
  #slowAtMs = 0;

  /** @param arePeersQuorum returns whether the peers that answer and pass the test make a quorum of each of this member's replica sets */
  judge(
    { syncMs, slowForMs }: Pick<DiskProbe, 'syncMs' | 'slowForMs'>,
    arePeersQuorum: (counts: (peer: PeerDisk) => boolean) => boolean,
    nowMs: number,
  ): void {
    const isSlow = slowForMs > 0;
    const isBehind = isSlow && arePeersQuorum((peer) => isFaster(peer, syncMs));
    // One slow sync of a peer only interrupts the comparison, and ends no sickness.
    const canPeersStandIn = arePeersQuorum((peer) => isFaster(peer, syncMs) || !peer.isDiskSlow);
    if (!isSlow || !canPeersStandIn) this.#behindMs = 0;
    else if (isBehind) this.#behindMs += slowForMs - this.#slowForMs;
    this.#slowForMs = slowForMs;
    if (isSlow) this.#slowAtMs = nowMs;
    const staysSick = this.isSick && canPeersStandIn && nowMs - this.#slowAtMs < slowDiskRecoveryMs;
    this.isSick = staysSick || this.#behindMs >= slowDiskToleratedMs;
    const isUndecided = isSlow && canPeersStandIn && slowForMs < diskComparisonMsMax;
    this.isComparing = !this.isSick && (isBehind || isUndecided);
  }
}

/** A fast disk must be three times as fast, and a slow one ten times. So disks that are all about equally slow never seem different. */
function isFaster(peer: PeerDisk, ownSyncMs: number): boolean {
  return peer.syncMs * (peer.syncMs < slowSyncMs ? 3 : 10) < ownSyncMs;
}
