import { compareVersions, physicalMs, type Timestamp, type Version } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';
import { hashesOfPartition, partitionOfHash, type RecordView, type StorageEngine } from '@kv/storage';

import { latin1 } from '../disk/record-scan.js';
import type { Machine } from '../machines/machine.js';
import { epochMs } from '../world/simulated-clock.js';
import type { LossMonitor } from './loss-monitor.js';
import type { MonitorPorts } from './monitor-ports.js';

interface Held {
  readonly partition: number;
  readonly key: string;
  readonly stamp: Version;
  /** Whether the record was deleted, or had expired, before the floor. */
  readonly isDead: boolean;
}

/** The most that a timestamp may be ahead of true time. */
const skewMsMax = 500;

/**
 * Judges purging by the records themselves. It does not wait for clients, because they seldom read the one
 * key at the one replica where a broken rule shows.
 */
export class PurgeMonitor {
  /** The number of deletes and expired puts that were proved safe to purge. */
  purged = 0;
  readonly #ports: MonitorPorts;
  readonly #losses: LossMonitor;
  /**
   * The records that a member held below a floor when it entered that floor, by `member@floor`. A member
   * enters again after a failure or a lost disk, so there can be several lists.
   */
  readonly #entries = new Map<string, (readonly Held[])[]>();
  /** The highest floor at which a proof relied on each member. */
  readonly #promised = new Map<number, Timestamp>();
  /** The newest purged stamp of each key. */
  readonly #gone = new Map<string, Version>();

  constructor(ports: MonitorPorts, losses: LossMonitor) {
    this.#losses = losses;
    this.#ports = ports;
  }

  observerOf(machine: Machine): NonNullable<NodeComposition['observer']> {
    return {
      opened: ({ engine }) => this.#keepsPromise(machine, engine.purging.floor, 'starts with a floor'),
      entering: (floor) => {
        const { engine } = machine;
        const name = `${machine.member}@${floor}`;
        if (engine !== undefined)
          this.#entries.set(name, [...(this.#entries.get(name) ?? []), heldBelow(floor, engine)]);
      },
      proved: ({ partition, floor, witnesses }) => this.#proved(partition, floor, witnesses),
      leavingOut: (absent) => {
        for (const other of this.#ports.machines) other.wasLeftOut ||= other.member === absent;
      },
      applied: ({ record, repair }) => {
        if (!repair) this.#keepsPromise(machine, record.stamp.timestamp, 'stores a write');
        // A node that was left out accepts anything until it learns that, as does a standby. `judgeEnd`
        // checks them.
        if (!machine.wasLeftOut && machine.isOwner) this.#staysGone(machine, record);
      },
    };
  }

  /** Whether no replica needs to hold this version any more. */
  isGone(key: string, version: Version): boolean {
    const gone = this.#gone.get(key);
    return gone !== undefined && compareVersions(version, gone) <= 0;
  }

  /** Checks that no purged value has come back. Call it once the cluster has recovered. */
  judgeEnd(): void {
    for (const machine of this.#ports.machines) {
      const { engine } = machine;
      for (const record of engine === undefined ? [] : recordsOf(engine)) this.#staysGone(machine, record);
    }
  }

  #proved(partition: number, floor: Timestamp, witnesses: readonly number[]): void {
    const [first = [], ...others] = witnesses.map((member) =>
      (this.#entries.get(`${member}@${floor}`) ?? []).map((entry) =>
        entry.filter((held) => held.partition === partition),
      ),
    );
    const common = first.find((copy) => others.every((copies) => copies.map(textOf).includes(textOf(copy))));
    if (common === undefined) {
      this.#ports.object(
        'purge-proof',
        undefined,
        `partition ${partition} is purged, though its owners differed when they promised`,
      );
    }
    for (const member of witnesses)
      if (floor > (this.#promised.get(member) ?? 0)) this.#promised.set(member, floor);
    for (const { key, stamp, isDead } of common ?? [first, ...others].flat(2)) {
      const before = this.#gone.get(key);
      if (!isDead || (before !== undefined && compareVersions(stamp, before) <= 0)) continue;
      this.#gone.set(key, stamp);
      this.purged += 1;
    }
  }

  #keepsPromise(machine: Machine, timestamp: Timestamp, deed: string): void {
    const { id, member, everLostData } = machine;
    if (everLostData || timestamp >= (this.#promised.get(member) ?? 0)) return;
    this.#ports.object('purge-proof', undefined, `${id} ${deed} below what it promised`);
  }

  #staysGone(machine: Machine, record: RecordView): void {
    const key = latin1(record.key);
    const gone = this.#gone.get(key);
    if (
      gone === undefined ||
      record.tombstone ||
      record.isRemainder ||
      compareVersions(record.stamp, gone) >= 0
    )
      return;
    // The delete may be among the latest writes that were given up.
    if (this.#losses.covers(key, physicalMs(gone.timestamp) - epochMs - skewMsMax)) return;
    if (machine.isServing && !machine.isDoubtful)
      this.#ports.object('resurrection', key, `${machine.id} holds a value whose delete was purged`);
  }
}

function recordsOf(engine: StorageEngine): readonly RecordView[] {
  return engine.readHashes(hashesOfPartition(0, 1), Infinity).records;
}

function heldBelow(floor: Timestamp, engine: StorageEngine): Held[] {
  return recordsOf(engine).flatMap((record) => {
    const { stamp } = record;
    const partition = partitionOfHash(record.keyHash, engine.partitions);
    if (stamp.timestamp >= floor || isDeadBefore(engine.purging.purgedBelow(partition), record)) return [];
    return { partition, key: latin1(record.key), stamp, isDead: isDeadBefore(floor, record) };
  });
}

function isDeadBefore(floor: Timestamp, { stamp, tombstone, expiresAtMs }: RecordView): boolean {
  return stamp.timestamp < floor && (tombstone || (expiresAtMs !== 0 && expiresAtMs < physicalMs(floor)));
}

function textOf(copy: readonly Held[]): string {
  return copy
    .map(({ key, stamp }) => `${key}:${stamp.timestamp}@${stamp.node}`)
    .sort()
    .join();
}
