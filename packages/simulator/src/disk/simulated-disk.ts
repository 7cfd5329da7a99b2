import {
  createMemoryFileSystem,
  FileSystemError,
  type FileOperationKind,
  type FileSystemShape,
  type MemoryFileSystem,
  type ReadableFileShape,
  type SeededRandom,
  type WritableFileShape,
} from '@kv/testing';

import type { SimulatedProcess } from '../world/simulated-process.js';
import { labels, type World } from '../world/world.js';
import { DurableRecords } from './durable-records.js';
import type { FoundRecord } from './record-scan.js';

/** What is wrong with a disk at the moment. */
export interface DiskTrouble {
  /** Every operation takes this many times as long. */
  slowFactor: number;
  /** Every sync takes this much longer, as on a throttled volume. */
  syncDelayMs: number;
  /** Operations of these kinds fail with this code. */
  readonly failing: Map<FileOperationKind, string>;
  /** Nothing completes before this virtual time. */
  stalledUntilMs: number;
  /** No sync completes before this virtual time. */
  stalledSyncsUntilMs: number;
}

export interface SimulatedDiskPorts {
  readonly world: World;
  readonly random: SeededRandom;
  readonly onAppended: (record: FoundRecord) => void;
  /** Turns on a deliberate bug: a sync does nothing, but reports success. */
  readonly disksLie: boolean;
}

/**
 * How long an operation takes on a healthy disk, in milliseconds: the minimum, and the most that is added.
 */
const durations: Readonly<Partial<Record<FileOperationKind, readonly [number, number]>>> = {
  write: [0.02, 0.08],
  sync: [0.1, 0.9],
  syncDirectory: [0.1, 0.5],
};
const otherDuration: readonly [number, number] = [0.01, 0.02];

interface PendingWrite {
  readonly path: string;
  readonly apply: () => Promise<unknown>;
}

/**
 * One machine's disk. It adds latency and faults to the crash-modelling file system of @kv/testing. It
 * outlives the processes that use it, and a crash replaces its files by those that would survive.
 */
export class SimulatedDisk {
  readonly trouble: DiskTrouble = {
    slowFactor: 1,
    syncDelayMs: 0,
    failing: new Map(),
    stalledUntilMs: 0,
    stalledSyncsUntilMs: 0,
  };
  readonly durable: DurableRecords;
  readonly #ports: SimulatedDiskPorts;
  #files: MemoryFileSystem = emptyDisk();
  readonly #pendingWrites = new Set<PendingWrite>();

  constructor(ports: SimulatedDiskPorts) {
    this.#ports = ports;
    this.durable = new DurableRecords(ports.onAppended);
  }

  get files(): MemoryFileSystem {
    return this.#files;
  }

  /** Returns the file system for one process. Its pending operations are dropped when that process ends. */
  fileSystemFor(process: SimulatedProcess): FileSystemShape {
    const files = this.#files;
    const operate = <Result>(kind: FileOperationKind, path: string, act: () => Promise<Result>) =>
      this.#operate({ kind, path, process }, act);
    return {
      makeDirectory: (path) => operate('makeDirectory', path, () => files.makeDirectory(path)),
      list: (path) => operate('list', path, () => files.list(path)),
      openForRead: (path) =>
        operate('openForRead', path, async () => {
          const file = await files.openForRead(path);
          return {
            size: () => operate('size', path, () => file.size()),
            read: (into, position) => operate('read', path, () => file.read(into, position)),
            close: () => operate('close', path, () => file.close()),
          } satisfies ReadableFileShape;
        }),
      create: (path) =>
        operate('create', path, async () => {
          this.durable.removed(path);
          return this.#writable(path, { file: await files.create(path), process });
        }),
      rename: (from, to) =>
        operate('rename', from, () => {
          this.durable.renamed(from, to);
          return files.rename(from, to);
        }),
      remove: (path) =>
        operate('remove', path, () => {
          this.durable.removed(path);
          return files.remove(path);
        }),
      syncDirectory: (path) => operate('syncDirectory', path, () => files.syncDirectory(path)),
      lock: (path) => operate('lock', path, () => files.lock(path)),
    };
  }

  #writable(
    path: string,
    { file, process }: { readonly file: WritableFileShape; readonly process: SimulatedProcess },
  ): WritableFileShape {
    const operate = <Result>(kind: FileOperationKind, act: () => Promise<Result>) =>
      this.#operate({ kind, path, process }, act);
    const written = (parts: readonly Uint8Array[], act: () => Promise<number>): Promise<number> => {
      const apply = async (): Promise<number> => {
        this.#pendingWrites.delete(pending);
        const taken = await act();
        this.durable.written(path, partsUpTo(parts, taken));
        return taken;
      };
      const pending: PendingWrite = { path, apply };
      this.#pendingWrites.add(pending);
      return operate('write', apply);
    };
    return {
      write: (bytes, position) => written([bytes], () => file.write(bytes, position)),
      writev: (parts, position) => written(parts, () => file.writev(parts, position)),
      writevAtOnce: (parts, position) => {
        const taken = this.#takesAtOnce() ? file.writevAtOnce(parts, position) : undefined;
        if (taken !== undefined) this.durable.written(path, partsUpTo(parts, taken));
        return taken;
      },
      sync: () =>
        operate('sync', async () => {
          if (this.#ports.disksLie) return;
          await file.sync();
          this.durable.synced(path);
        }),
      close: () => operate('close', () => file.close()),
    };
  }

  /** Applies a kill: completed writes survive, and each write in flight may or may not. */
  async afterKill(): Promise<void> {
    for (const { apply } of [...this.#pendingWrites]) {
      if (this.#ports.random.float() < 0.5) await apply().catch(() => undefined);
    }
    this.#replace(this.#files.kill());
  }

  /**
   * Applies a power loss: each unsynced sector and each unsynced name survives by chance. So does a file's
   * new size, so a log may end in zeros where its last sectors should be.
   */
  async afterPowerLoss({ keptShare }: { readonly keptShare: number }): Promise<void> {
    const { random } = this.#ports;
    for (const { apply } of [...this.#pendingWrites]) {
      if (random.float() < 0.5) await apply().catch(() => undefined);
    }
    const keep = (): boolean => random.float() < keptShare;
    const keepSize = (): boolean => random.float() < 0.5;
    this.#replace(this.#files.crash({ keep, keepName: keep, keepSize }));
  }

  /** Replaces the disk by an empty one. */
  wipe(): void {
    this.#replace(emptyDisk());
  }

  /** Returns a copy for `restore`, like a backup or a snapshot of a virtual machine. */
  copy(): MemoryFileSystem {
    return this.#files.kill();
  }

  restore(files: MemoryFileSystem): void {
    this.#replace(files.kill());
  }

  /** Flips one bit of a file. Returns its path, or undefined if there is no file to rot. */
  rot(isTarget: (path: string) => boolean): string | undefined {
    const { random } = this.#ports;
    const paths = this.#files
      .paths()
      .filter((path) => isTarget(path) && this.#files.contents(path).length > 0);
    if (paths.length === 0) return undefined;
    const path = random.pick(paths);
    const bytes = this.#files.contents(path);
    const at = random.below(bytes.length);
    bytes[at]! ^= 1 << random.below(8);
    this.#files.replace(path, bytes);
    this.durable.readAgain(this.#files);
    return path;
  }

  /** Flips a bit of the key's last value in each file of the store that holds one. */
  rotValueOf(key: string): void {
    for (const path of this.#files.paths().filter((each) => each.includes('/store/'))) {
      const at = Buffer.from(this.#files.contents(path)).lastIndexOf(key);
      if (at >= 0) this.#files.flip(path, 8 * (at + key.length));
    }
    this.durable.readAgain(this.#files);
  }

  /** No operation that begins from now on completes before this time has passed. */
  hang(forMs: number): void {
    this.trouble.stalledUntilMs = this.#ports.world.nowMs + forMs;
  }

  /** Limits the free space to this many bytes. `Infinity` removes the limit. */
  limit(roomBytes: number): void {
    let used = 0;
    for (const path of this.#files.paths()) used += this.#files.contents(path).length;
    this.#files.capacityBytes = used + roomBytes;
  }

  #replace(files: MemoryFileSystem): void {
    this.#pendingWrites.clear();
    this.#files = files;
    this.#files.capacityBytes = Infinity;
    this.durable.readAgain(files);
  }

  #operate<Result>(
    { kind, path, process }: { kind: FileOperationKind; path: string; process: SimulatedProcess },
    act: () => Promise<Result>,
  ): Promise<Result> {
    const { world, random } = this.#ports;
    const { slowFactor, syncDelayMs, failing } = this.trouble;
    const [leastMs, variesMs] = durations[kind] ?? otherDuration;
    const takesMs =
      (leastMs + random.float() * variesMs) * slowFactor + (kind.startsWith('sync') ? syncDelayMs : 0);
    const delayMs = Math.max(takesMs, this.#stalledUntilMs(kind) - world.nowMs);
    return new Promise((resolve, reject) => {
      world.post(delayMs, { process, label: labels.disk }, () => {
        const code = failing.get(kind);
        if (code !== undefined) reject(new FileSystemError(code, { kind, path }));
        else act().then(resolve, reject);
      });
    });
  }

  /**
   * Decides by chance whether a write completes synchronously, so that the log is tested both ways. A disk
   * with a fault never does so, because faults take time.
   */
  #takesAtOnce(): boolean {
    const { world, random } = this.#ports;
    const { slowFactor, failing } = this.trouble;
    const isWell = slowFactor === 1 && !failing.has('write') && this.#stalledUntilMs('write') <= world.nowMs;
    return isWell && random.float() < 0.5;
  }

  #stalledUntilMs(kind: FileOperationKind): number {
    const { stalledUntilMs, stalledSyncsUntilMs } = this.trouble;
    return kind === 'sync' ? Math.max(stalledUntilMs, stalledSyncsUntilMs) : stalledUntilMs;
  }
}

/** Turns the list of operations off, because nothing reads it and it would only grow. */
function emptyDisk(): MemoryFileSystem {
  return createMemoryFileSystem({ listOperations: false });
}

function partsUpTo(parts: readonly Uint8Array[], taken: number): readonly Uint8Array[] {
  let left = taken;
  return parts.map((part) => {
    const kept = part.subarray(0, Math.max(0, left));
    left -= part.length;
    return kept;
  });
}
