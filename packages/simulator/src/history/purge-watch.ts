import { compareVersions, physicalMs, type Timestamp, type Version } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';
import { hashesOfPartition, partitionOfHash, type RecordView, type StorageEngine } from '@kv/storage';

import { latin1 } from '../disk/record-scan.js';
import type { Machine } from '../machines/machine.js';
import type { EvidenceCheckerName } from '../runner/run-violation.js';

interface Held {
  readonly partition: number;
  readonly key: string;
  readonly version: Version;
  /** Deleted, or expired, before the floor. */
  readonly isDead: boolean;
}

interface WatchPorts {
  /** Index + 1 = member number. */
  readonly machines: readonly Machine[];
  object(checker: EvidenceCheckerName, key: string | undefined, message: string): void;
}

/**
 * Judges purging from above, by the records themselves. Clients seldom read the one key at the one replica where a broken rule
 * shows, so this does not wait for them.
 */
export class PurgeWatch {
  /** Deletes and expired puts that were proved to be free to go. */
  purged = 0;
  readonly #ports: WatchPorts;
  /** By `member@floor`: what it held below the floor when it entered. */
  readonly #entries = new Map<string, readonly Held[]>();
  /** By member: the highest floor at which a proof relied on it. */
  readonly #promised = new Map<number, Timestamp>();
  /** By key: the newest version that was purged. */
  readonly #gone = new Map<string, Version>();

  constructor(ports: WatchPorts) {
    this.#ports = ports;
  }

  observerOf(member: number): NonNullable<NodeComposition['observer']> {
    return {
      opened: ({ engine }) => this.#keepsPromise(member, engine.purging.floor, 'starts with a floor'),
      entering: (floor) => {
        const { engine } = this.#machine(member);
        if (engine !== undefined) this.#entries.set(`${member}@${floor}`, heldBelow(floor, engine));
      },
      proved: ({ partition, floor, witnesses }) => this.#proved(partition, floor, witnesses),
      leavingOut: (absent) => (this.#machine(absent).wasLeftOut = true),
      applied: ({ record, repair }) => {
        if (!repair) this.#keepsPromise(member, record.version.timestamp, 'stores a write');
        // One that was left out takes anything until it hears of it, and is judged in the end.
        if (!this.#machine(member).wasLeftOut) this.#staysGone(member, record);
      },
    };
  }

  /** Once all is well again. */
  judgeEnd(): void {
    for (const [index, { engine }] of this.#ports.machines.entries()) {
      for (const record of engine === undefined ? [] : recordsOf(engine)) this.#staysGone(index + 1, record);
    }
  }

  #proved(partition: number, floor: Timestamp, witnesses: readonly number[]): void {
    const copies = witnesses.map((member) =>
      (this.#entries.get(`${member}@${floor}`) ?? []).filter((held) => held.partition === partition),
    );
    if (new Set(copies.map(textOf)).size > 1) {
      this.#ports.object(
        'purge-proof',
        undefined,
        `partition ${partition} is purged, though its owners differed when they promised`,
      );
    }
    for (const member of witnesses)
      if (floor > (this.#promised.get(member) ?? 0)) this.#promised.set(member, floor);
    for (const { key, version, isDead } of copies.flat()) {
      const before = this.#gone.get(key);
      if (!isDead || (before !== undefined && compareVersions(version, before) <= 0)) continue;
      this.#gone.set(key, version);
      this.purged += 1;
    }
  }

  #keepsPromise(member: number, timestamp: Timestamp, deed: string): void {
    const { id, everLostData } = this.#machine(member);
    if (everLostData || timestamp >= (this.#promised.get(member) ?? 0)) return;
    this.#ports.object('purge-proof', undefined, `${id} ${deed} below what it promised`);
  }

  #staysGone(member: number, record: RecordView): void {
    const key = latin1(record.key);
    const gone = this.#gone.get(key);
    if (
      gone === undefined ||
      record.tombstone ||
      record.isRemainder ||
      compareVersions(record.version, gone) >= 0
    )
      return;
    const machine = this.#machine(member);
    if (machine.isServing && !machine.isDoubtful)
      this.#ports.object('resurrection', key, `${machine.id} holds a value whose delete was purged`);
  }

  #machine(member: number): Machine {
    return this.#ports.machines[member - 1]!;
  }
}

function recordsOf(engine: StorageEngine): readonly RecordView[] {
  return engine.readHashes(hashesOfPartition(0, 1), Infinity).records;
}

function heldBelow(floor: Timestamp, engine: StorageEngine): Held[] {
  return recordsOf(engine).flatMap((record) => {
    const { version } = record;
    const partition = partitionOfHash(record.keyHash, engine.partitions);
    if (version.timestamp >= floor || isDeadBefore(engine.purging.purgedBelow(partition), record)) return [];
    return { partition, key: latin1(record.key), version, isDead: isDeadBefore(floor, record) };
  });
}

function isDeadBefore(floor: Timestamp, { version, tombstone, expiresAtMs }: RecordView): boolean {
  return version.timestamp < floor && (tombstone || (expiresAtMs !== 0 && expiresAtMs < physicalMs(floor)));
}

function textOf(copy: readonly Held[]): string {
  return copy
    .map(({ key, version }) => `${key}:${version.timestamp}@${version.node}`)
    .sort()
    .join();
}
