/**
 * Decides whether this member is sick because of its disk (rule 59). A disk that hangs is only a very slow one. What counts is the comparison
 * with the peers: if they cannot do better, as when shared storage is throttled, waiting for the disk is the best that a caller can do.
 */
import { slowDiskRecoveryMs, slowDiskToleratedMs, slowerDiskFactor, slowSyncMs } from '../../limits.js';
import type { DiskProbe } from './disk-probe.js';
import type { PeerState } from './peer-state.js';

type PeerDisk = Pick<PeerState, 'syncMs' | 'isDiskSlow'>;

export class DiskVerdict {
  isSick = false;
  /** The disk is slower than those of the peers, but has not been for long enough. */
  isComparing = false;
  /** The part of the disk's `slowForMs` that had passed when the peers last could not stand in. */
  #excusedMs = 0;
  #slowAtMs = 0;

  /** @param arePeersQuorum returns whether the peers that answer and pass the test make a quorum of each of this member's replica sets */
  judge(
    { syncMs, slowForMs }: Pick<DiskProbe, 'syncMs' | 'slowForMs'>,
    arePeersQuorum: (counts: (peer: PeerDisk) => boolean) => boolean,
    nowMs: number,
  ): void {
    // The gap to `slowSyncMs` keeps disks that are all about that slow from seeming different.
    const isFaster = (peer: PeerDisk): boolean =>
      peer.syncMs < Math.max(slowSyncMs / 2, syncMs / slowerDiskFactor);
    const isBehind = slowForMs > 0 && arePeersQuorum(isFaster);
    if (slowForMs > 0) this.#slowAtMs = nowMs;
    if (!isBehind) this.#excusedMs = slowForMs;
    // Neither a few fast syncs here nor one slow sync of a peer ends a sickness.
    const staysSick =
      this.isSick &&
      nowMs - this.#slowAtMs < slowDiskRecoveryMs &&
      arePeersQuorum((peer) => isFaster(peer) || !peer.isDiskSlow);
    this.isSick = staysSick || slowForMs - this.#excusedMs >= slowDiskToleratedMs;
    this.isComparing = isBehind && !this.isSick;
  }
}
