import { ownerLists, type View } from '@kv/membership';
import type { Loss } from '@kv/testing/checkers';

import type { Machine } from '../machines/machine.js';
import { partitionOf } from './partition-of.js';
import type { MonitorPorts } from './monitor-ports.js';

/** The losses that `kv recover` announces before it asks for confirmation. */
export interface Announcement {
  /** The partitions of which no copy is left. */
  readonly lostPartitions: readonly number[];
  /** The partitions whose latest writes may be missing. */
  readonly doubtfulPartitions: readonly number[];
}

/** A loss that the guarantees allow. */
export interface AllowedLoss extends Loss {
  /** Returns the owners that kept their copy of the key's partition. What they hold must not be lost. */
  survivorsOf(key: string): readonly Machine[];
}

const nothing: Announcement = { lostPartitions: [], doubtfulPartitions: [] };

/** Knows which keys may have lost writes, and since when. Every other loss is a violation. */
export class LossMonitor {
  readonly losses: AllowedLoss[] = [];
  recoveries = 0;
  readonly #ports: MonitorPorts;
  readonly #time: { readonly nowMs: number };
  #announcement = nothing;

  constructor(ports: MonitorPorts, time: { readonly nowMs: number }) {
    this.#ports = ports;
    this.#time = time;
  }

  /**
   * Notes the losses that the operator agreed to, which are not allowed before the recovery begins. Checks that they are
   * no more than they must be now. Otherwise a recovery could name every partition and lose anything.
   * @param view The newest view that a survivor knows. If it is joint, the lost members may have ended the
   * change or rolled it back.
   */
  announced(announcement: Announcement, view: View): void {
    this.#announcement = announcement;
    const { lostPartitions, doubtfulPartitions } = announcement;
    const needless = [
      ...lostPartitions.filter((partition) =>
        this.#soundOwners(view, partition).some(([sound]) => sound > 0),
      ),
      ...doubtfulPartitions.filter((partition) =>
        this.#soundOwners(view, partition).every(([sound, all]) => 2 * sound > all),
      ),
    ];
    if (needless.length > 0) {
      const message = `kv recover gives up more than was lost: partitions ${needless.join(', ')}`;
      this.#ports.object('way-out', undefined, message);
    }
  }

  /** Notes that a recovery of this view begins, and allows the announced losses. */
  recovers(view: View): AllowedLoss {
    this.recoveries += 1;
    return this.#allow(view, this.#announcement);
  }

  /** Nodes that answer before they sync may lose the latest writes of any partition, if all of them lose their power. */
  allLostPower(view: View): AllowedLoss {
    return this.#allow(view, { ...nothing, doubtfulPartitions: [...ownerLists(view.layout).keys()] });
  }

  /** Whether a write of this key that was sent at that time may be lost. */
  covers(key: string, sentMs: number): boolean {
    return this.losses.some((loss) => sentMs <= loss.atMs && loss.includes(key));
  }

  #allow(view: View, { lostPartitions, doubtfulPartitions }: Announcement): AllowedLoss {
    const lists = ownerLists(view.layout);
    const named = new Set([...lostPartitions, ...doubtfulPartitions]);
    const loss: AllowedLoss = {
      atMs: this.#time.nowMs,
      includes: (key) => named.has(partitionOf(key, lists.length)),
      survivorsOf: (key) =>
        this.#machinesOf(lists[partitionOf(key, lists.length)]!).filter(
          ({ isGone, hasLostDisk }) => !isGone && !hasLostDisk,
        ),
    };
    if (named.size > 0) this.losses.push(loss);
    return loss;
  }

  /** Returns `[owners with a sound copy, all owners]`, for the old layout and for the new one. */
  #soundOwners({ layout, next = layout }: View, partition: number): (readonly [number, number])[] {
    return [layout, next].map((each) => {
      const owners = ownerLists(each)[partition]!;
      const sound = this.#machinesOf(owners).filter(
        (machine) => machine.isServing && machine.owns(partition) && !machine.isDoubtfulIn(partition),
      );
      return [sound.length, owners.length];
    });
  }

  #machinesOf(members: readonly number[]): Machine[] {
    return this.#ports.machines.filter(({ member }) => members.includes(member));
  }
}
