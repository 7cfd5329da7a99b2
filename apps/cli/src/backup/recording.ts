/**
 * Stores the events of one watch of all keys as a series. The watch's own listing is the base. An export would not do: it may hold a key
 * that lived so briefly that the watch never reports its end.
 */
import type { WatchEvent } from '@kv/client';
import { isKvError } from '@kv/errors';

import { sentenceOf } from '../errors.js';
import { bytesField, recordFields } from '../record-line.js';
import type { BackupContext } from './add-export.js';
import { catalogOf } from './catalog.js';
import { fileLengthMax, markReachMs, type SealedFile, type SeriesWriter } from './files.js';

/** A file is closed once its marks span this time, so a write is stored about ten seconds after its acknowledgement at the latest. */
const fileSpanMs = 8_500;

/** A state may hold writes up to the arrival of its mark, which may be this long after the wanted time. With the drift, that makes a second. */
const markLateMs = 500;

/** The characters that may wait for the destination. Beyond this the watch is not read, and catches up later. */
const queuedLengthMax = 64 * 1024 * 1024;

/** A waiting file counts as this many characters more than it has. */
const fileOverhead = 4_096;

const retryMs = 1_000;

export class Recording {
  readonly beganMs: number;
  /** Resolves when the signal or `stop` has ended the recording. Rejects if it cannot go on. */
  readonly ended: Promise<void>;
  /** The time of the last mark that is at the destination. It is undefined until the base is there. */
  storedAtMs: number | undefined;
  /** Whether the destination has failed since the last call of `isWhole`. */
  hasHadFailures = false;
  readonly #context: BackupContext;
  readonly #writer: SeriesWriter;
  readonly #stop = new AbortController();
  #length = 0;
  #baseLength: number | undefined;
  /** After a gap the client may follow another cluster, or may have lost rights. That is checked until the next mark. */
  #isStale = false;
  #hasFailed = false;
  #queuedLength = 0;
  #storedFiles = 0;
  /** Resolves once all files that were closed are stored, or were given up at the end. */
  #stored = Promise.resolve(true);

  constructor(context: BackupContext) {
    this.#context = context;
    this.#writer = context.cluster.beginSeries('changes');
    this.beganMs = context.cluster.nowMs;
    this.ended = this.#run();
  }

  /** Whether the changes are larger than the base. A base counts as one full file at least. */
  get hasOutgrownBase(): boolean {
    const base = this.#baseLength ?? Infinity;
    return this.#length - base > Math.max(base, fileLengthMax);
  }

  /** Returns whether the destination still lists all files that were stored. */
  async isWhole(): Promise<boolean> {
    const stored = this.#storedFiles;
    this.hasHadFailures = false;
    const [series] = catalogOf(await this.#context.destination.list(this.#writer.name));
    return (series?.files.length ?? 0) >= stored;
  }

  stop(): void {
    this.#stop.abort();
  }

  async #run(): Promise<void> {
    const { client, signal } = this.#context;
    const stop = (): void => this.stop();
    signal.addEventListener('abort', stop);
    try {
      signal.throwIfAborted();
      for await (const event of client.watch({ prefix: '', batched: true, signal: this.#stop.signal })) {
        if (event.type === 'synced') await this.#mark(event.atMs);
        else if (event.type === 'stale') await this.#interrupt(event.error);
        else if (this.#add(event)) await this.#close();
      }
    } catch (error) {
      this.#hasFailed = !this.#stop.signal.aborted && !signal.aborted;
      if (this.#hasFailed) throw error;
    } finally {
      signal.removeEventListener('abort', stop);
      if (this.#writer.marks !== undefined) await this.#close();
      await this.#stored;
    }
  }

  /** Returns whether the file is full. */
  #add(event: WatchEvent<Uint8Array, Uint8Array> & { readonly type: 'put' | 'gone' }): boolean {
    const { key } = event;
    this.#length += this.#writer.add(
      event.type === 'gone'
        ? { ...bytesField('key', key), tombstone: true }
        : recordFields({ key, value: event.value!, expiresAtMs: event.expiresAtMs }),
    );
    return this.#writer.length >= fileLengthMax;
  }

  async #mark(atMs: number): Promise<void> {
    const [writer, { cluster }] = [this.#writer, this.#context];
    const fromMs = Math.max(atMs, cluster.nowMs - markLateMs);
    await this.#checkIfStale();
    this.#isStale = false;
    // A file's name promises every time between its marks, so a gap between two marks ends the file.
    const lastMs = writer.marks?.atMs;
    if (lastMs !== undefined && (fromMs > lastMs + markReachMs || atMs < lastMs)) await this.#close();
    writer.add({ atMs, fromMs });
    writer.marks = { atMs, fromMs: writer.marks?.fromMs ?? fromMs };
    if (this.#baseLength !== undefined && atMs - writer.marks.fromMs < fileSpanMs) return;
    this.#baseLength ??= this.#length;
    await this.#close();
    void cluster.readClock();
  }

  /** The cluster may be gone for good, so its last marks are stored at once. */
  async #interrupt(error: Error): Promise<void> {
    if (this.#writer.marks !== undefined) await this.#close();
    this.#isStale = true;
    await this.#context.err.line(`the watch was interrupted, and reconnects: ${sentenceOf(error)}`);
  }

  async #checkIfStale(): Promise<void> {
    const { cluster, io } = this.#context;
    while (this.#isStale) {
      try {
        await cluster.check();
        return;
      } catch (error) {
        if (!isKvError(error) || error.code === 'permission-denied' || error.code === 'unauthenticated')
          throw error;
        await io.sleep(retryMs, this.#stop.signal);
      }
    }
  }

  /** Queues the open file. Files are stored in their order, so a series has no hole whenever the process is killed. */
  async #close(): Promise<void> {
    await this.#checkIfStale();
    const length = this.#writer.length + fileOverhead;
    const [earlier, sealed] = [this.#stored, this.#writer.seal()];
    this.#queuedLength += length;
    this.#stored = earlier.then(async (goesOn) => {
      const isStored = goesOn && (await this.#store(await sealed));
      this.#queuedLength -= length;
      return isStored;
    });
    if (this.#queuedLength > queuedLengthMax) await earlier;
  }

  /** Tries until the file is stored, or the follower is ending. */
  async #store({ name, bytes, marks }: SealedFile): Promise<boolean> {
    const { destination, io, signal, err } = this.#context;
    for (let failures = 0; ; failures += 1) {
      try {
        await destination.write(name, bytes);
        this.#storedFiles += 1;
        this.storedAtMs = marks?.atMs ?? this.storedAtMs;
        this.hasHadFailures ||= failures > 0;
        return true;
      } catch (error) {
        if (failures % 60 === 0) await err.line(`the changes wait for the destination: ${sentenceOf(error)}`);
        if (signal.aborted || this.#hasFailed) return false;
        await io.sleep(retryMs, signal).catch(() => undefined);
      }
    }
  }
}
