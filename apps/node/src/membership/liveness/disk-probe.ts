/**
 * Finds out whether the data directory's disk hangs. A busy node learns that from its log. An idle node would learn it only from the write
 * of a client, which would then wait, so it writes one byte to a file of its own about once a second.
 */
import type { FileSystem, StorageEngine, WritableFile } from '@kv/storage';

import { diskHangsMs, diskProbeIntervalMs } from '../../limits.js';
import type { Clock, Timers } from '../../ports.js';

export interface DiskProbePorts {
  readonly engine: Pick<StorageEngine, 'appended' | 'durable' | 'isDurable'>;
  readonly fileSystem: Pick<FileSystem, 'create'>;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called when `hangs` has changed. */
  readonly onChange: () => void;
}

export const diskProbeFileName = 'disk-probe';

/**
 * `diskHangsMs` passes in this many timers, one after the other, so a long turn of the event loop counts as only one step. A write and
 * its sync take several turns. With a single timer, a node that is short of CPU time would blame its disk.
 */
const waitSteps = 10;

export class DiskProbe {
  hangs = false;
  readonly #directory: string;
  readonly #ports: DiskProbePorts;
  #file: WritableFile | undefined;
  #writtenAtMs = -Infinity;
  #running: { readonly beganAtMs: number; readonly done: Promise<void> } | undefined;
  #isClosed = false;

  constructor(directory: string, ports: DiskProbePorts) {
    this.#directory = directory;
    this.#ports = ports;
  }

  /** The disk is half way to counting as hung. */
  get isSlow(): boolean {
    const { beganAtMs = Infinity } = this.#running ?? {};
    return this.#ports.clock.monotonicMs() - beganAtMs >= diskHangsMs / 2;
  }

  /** Begins a probe, unless one is in flight or there is nothing to learn. */
  probe(): void {
    if (this.#running !== undefined || this.#isClosed) return;
    const { engine, clock } = this.#ports;
    const beganAtMs = clock.monotonicMs();
    if (beganAtMs - this.#writtenAtMs >= diskProbeIntervalMs) {
      this.#writtenAtMs = beganAtMs;
      this.#running = { beganAtMs, done: this.#await(this.#write()) };
    } else if (!engine.isDurable(engine.appended))
      this.#running = { beganAtMs, done: this.#await(engine.durable(engine.appended)) };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running?.done;
    await this.#file?.close().catch(() => undefined);
  }

  async #await(work: Promise<void>): Promise<void> {
    let cancelTimer = (): void => undefined;
    const wait = (steps: number): void => {
      if (steps === 0) this.#conclude(true);
      else cancelTimer = this.#ports.timers.after(diskHangsMs / waitSteps, () => wait(steps - 1));
    };
    wait(waitSteps);
    // A disk that fails or is full has answered. The engine reports that itself.
    await work.catch(() => undefined);
    cancelTimer();
    this.#running = undefined;
    if (this.hangs) this.#conclude(false);
  }

  async #write(): Promise<void> {
    this.#file ??= await this.#ports.fileSystem.create(`${this.#directory}/${diskProbeFileName}`);
    await this.#file.write(newline, 0);
    await this.#file.sync();
  }

  #conclude(hangs: boolean): void {
    this.hangs = hangs;
    this.#ports.onChange();
  }
}

const newline = Uint8Array.of(0x0a);
