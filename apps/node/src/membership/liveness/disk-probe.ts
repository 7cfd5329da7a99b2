/**
 * Measures how long the data directory's disk takes to sync. An idle node would learn that only from the write of a client, which would then
 * wait. So about once a second a test syncs one byte in a file of its own. It also waits for the log's sync, if one is in flight.
 */
import type { FileSystem, WritableFile } from '@kv/storage';

import { diskProbeIntervalMs, slowDiskToleratedMs, slowSyncMs } from '../../limits.js';
import type { Clock, Timers } from '../../ports.js';

export interface DiskProbePorts {
  /** Times the syncs of the disk. `latest` resolves when the one that began last has ended. */
  readonly syncs: { readonly latest: Promise<void>; time(sync: Promise<void>): void };
  readonly fileSystem: Pick<FileSystem, 'create'>;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called when a test ends, and now and then while it waits. */
  readonly onChange: () => void;
}

export const diskProbeFileName = 'disk-probe';

/**
 * A test counts its time in timers that run one after the other, so a long turn of the event loop counts as only one step. A write and its
 * sync take up to three turns. By the clock alone, a node that is short of CPU time would blame its disk.
 */
const stepMsAfter = (waitedMs: number): number => (waitedMs < 150 ? 15 : 75);

export class DiskProbe {
  readonly #directory: string;
  readonly #ports: DiskProbePorts;
  #file: WritableFile | undefined;
  #running: Promise<void> | undefined;
  /** The time that the running test has taken so far. */
  #waitedMs = 0;
  #lastTestMs = 0;
  /** The total time of the finished tests since the last fast one. */
  #slowTestsMs = 0;
  #cancelPause: () => void;
  #isClosed = false;

  constructor(directory: string, ports: DiskProbePorts) {
    this.#directory = directory;
    this.#ports = ports;
    this.#cancelPause = ports.timers.after(diskProbeIntervalMs, () => this.probe());
  }

  /** The time that the latest test took, or that the running one has taken if that is longer. */
  get syncMs(): number {
    return Math.max(this.#lastTestMs, this.#waitedMs);
  }

  /** The time that tests have waited for the disk since the last fast one. */
  get slowForMs(): number {
    return this.syncMs < slowSyncMs ? 0 : this.#slowTestsMs + this.#waitedMs;
  }

  /** Is true after half the tolerated time, so that peers whose disks became slow together hear it before their own verdicts. */
  get isSlow(): boolean {
    return this.slowForMs >= slowDiskToleratedMs / 2;
  }

  get hangs(): boolean {
    return this.#waitedMs >= slowDiskToleratedMs;
  }

  /** Begins a test now, unless one is in flight. */
  probe(): void {
    if (this.#running !== undefined || this.#isClosed) return;
    this.#cancelPause();
    this.#running = this.#test();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelPause();
    await this.#running;
    await this.#file?.close().catch(() => undefined);
  }

  async #test(): Promise<void> {
    const { syncs, timers, onChange } = this.#ports;
    const logSync = syncs.latest;
    syncs.time(this.#write());
    await this.#count(Promise.all([logSync, syncs.latest]));
    this.#lastTestMs = this.#waitedMs;
    this.#slowTestsMs = this.#waitedMs < slowSyncMs ? 0 : this.#slowTestsMs + this.#waitedMs;
    this.#waitedMs = 0;
    this.#running = undefined;
    if (this.#isClosed) return;
    // One slow sync means little, so further tests follow at once until it is clear whether the disk is slow.
    const pauseMs = this.slowForMs > 0 && !this.isSlow ? 0 : diskProbeIntervalMs;
    this.#cancelPause = timers.after(pauseMs, () => this.probe());
    onChange();
  }

  /** Adds the time to `#waitedMs` until the work is done. */
  async #count(work: Promise<unknown>): Promise<void> {
    const { clock, timers, onChange } = this.#ports;
    let stepBeganAtMs = 0;
    let cancelStep = (): void => undefined;
    const step = (): void => {
      stepBeganAtMs = clock.monotonicMs();
      cancelStep = timers.after(stepMsAfter(this.#waitedMs), () => {
        this.#waitedMs += stepMsAfter(this.#waitedMs);
        step();
        onChange();
      });
    };
    step();
    await work;
    cancelStep();
    this.#waitedMs += Math.min(clock.monotonicMs() - stepBeganAtMs, stepMsAfter(this.#waitedMs));
  }

  async #write(): Promise<void> {
    this.#file ??= await this.#ports.fileSystem.create(`${this.#directory}/${diskProbeFileName}`);
    await this.#file.write(newline, 0);
    await this.#file.sync();
  }
}

const newline = Uint8Array.of(0x0a);
