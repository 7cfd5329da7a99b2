import { growingMembers, type Heartbeats } from '@kv/membership';
import type { StorageEngine } from '@kv/storage';

import type { Clock } from '../../ports.js';
import type { ViewKeeper } from '../views/view-keeper.js';

export interface FillMonitorPorts {
  readonly engine: Pick<StorageEngine, 'stats'>;
  readonly views: Pick<ViewKeeper, 'view' | 'self'>;
  readonly peers: { readonly heartbeats: Heartbeats };
  readonly clock: Clock;
}

/** Notices that this member runs out of room while a change gives it more partitions. The change is then given up (rule *Transfer*). */
export class FillMonitor {
  readonly #rememberedMs: number;
  readonly #ports: FillMonitorPorts;
  #refusedRepairs = 0;
  #filledUpAtMs = -Infinity;

  /** @param rememberedMs how long the change is not tried again after this member has filled up */
  constructor(rememberedMs: number, ports: FillMonitorPorts) {
    this.#rememberedMs = rememberedMs;
    this.#ports = ports;
  }

  hasFilledUp(): boolean {
    const nowMs = this.#ports.clock.monotonicMs();
    if (this.#lacksRoom() && this.#isGrowing()) this.#filledUpAtMs = nowMs;
    return nowMs - this.#filledUpAtMs < this.#rememberedMs;
  }

  /** In a cluster that is full anyway, reaching the limit does not count. Otherwise no machine could replace one of the same size. */
  #lacksRoom(): boolean {
    const { memoryUsedBytes, memoryBytesMax, refusedRepairs, diskFull } = this.#ports.engine.stats();
    const hasRefused = refusedRepairs > this.#refusedRepairs;
    this.#refusedRepairs = refusedRepairs;
    if (hasRefused || diskFull) return true;
    if (memoryUsedBytes < memoryBytesMax) return false;
    const { views, peers } = this.#ports;
    const owners = views.view.layout.members.flatMap((member) => peers.heartbeats.get(member) ?? []);
    return owners.length > 0 && owners.every((owner) => owner.memoryBytes < owner.memoryBytesMax);
  }

  #isGrowing(): boolean {
    const { view, self } = this.#ports.views;
    return view.next !== undefined && growingMembers(view.layout, view.next).includes(self);
  }
}
