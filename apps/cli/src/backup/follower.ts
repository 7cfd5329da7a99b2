/** Keeps a recording running, and begins a new base with a new export now and then. The old recording goes on until the new base is stored. */
import { sentenceOf } from '../errors.js';
import { formatTime } from '../terminal/format.js';
import { type AddedExport, addExport, noKeys, textOfAdded } from './add-export.js';
import { isTimely, type Mark } from './files.js';
import { Pacer } from './pacer.js';
import { Recording, type RecordingContext } from './recording.js';
import { prune } from './retention.js';
import { ForeignClusterError } from './source-cluster.js';

const baseAgeMsMax = 24 * 3_600_000;

/** A base that its changes have outgrown still lasts this long, because each new one costs an export and a listing of all files. */
const baseAgeMsMin = 3_600_000;

/** An outgrown base ends sooner once its changes have this many characters, because a restore must read them all. */
const changesLengthMax = 1024 ** 3;

/** A failed export is repeated after this time. */
const exportPauseMs = 60_000;

/** The follower looks this often whether its files are still there, and also after the destination has failed. */
const inspectionIntervalMs = 600_000;

/** A failed deletion is tried again after `exportPauseMs`, and then after twice the time, up to this one. */
const prunePauseMsMax = 3_600_000;

const pollMs = 250;

export class Follower {
  readonly #context: RecordingContext;
  readonly #report: (line: string) => Promise<void>;
  readonly #end = new AbortController();
  readonly #recordings = new Set<Recording>();
  #newest: Mark | undefined;

  /** @param newest is the newest timely mark that earlier runs have stored */
  constructor(context: RecordingContext, newest: Mark | undefined, report: (line: string) => Promise<void>) {
    this.#context = { ...context, signal: AbortSignal.any([context.signal, this.#end.signal]) };
    this.#newest = newest;
    this.#report = report;
  }

  /** The newest time that `--at` accepts, or 0 if there is none. */
  get restorableMs(): number {
    return this.#newest === undefined ? 0 : Math.max(this.#newest.atMs, this.#newest.fromMs);
  }

  /** The time of the newest mark with whole transactions that the running recordings have stored, or 0 if there is none. */
  get wholeMs(): number {
    return Math.max(0, ...[...this.#recordings].map(({ wholeAtMs }) => wholeAtMs));
  }

  get mayPause(): boolean {
    return this.#context.mayPause;
  }

  /** Resolves when the signal has aborted, and the last changes are stored. Rejects if waiting would not mend a failure. */
  async run(): Promise<void> {
    const { signal } = this.#context;
    try {
      for (;;) await this.#keep(await this.#beginBase());
    } catch (error) {
      if (!signal.aborted) this.#end.abort(error);
    }
    await Promise.allSettled([...this.#recordings].map(({ ended }) => ended));
    this.#end.signal.throwIfAborted();
  }

  async #beginBase(): Promise<Recording> {
    const { io, signal } = this.#context;
    const older = [...this.#recordings];
    const recording = new Recording(this.#context, (marks) => {
      if (isTimely(marks)) this.#newest = marks;
    });
    this.#recordings.add(recording);
    recording.ended.catch((error: unknown) => this.#end.abort(error));
    while (recording.baseAtMs === undefined) await io.sleep(pollMs, signal);
    await this.#report(`stored the base of ${formatTime(recording.baseAtMs)}, and follows the changes`);
    for (const each of older) {
      each.stop();
      await each.ended;
      this.#recordings.delete(each);
    }
    return recording;
  }

  /** Takes the export that goes with the recording, and resolves when a new base is due. */
  async #keep(recording: Recording): Promise<void> {
    const { cluster, io, signal, err } = this.#context;
    // A clock that is set back must not put anything off.
    const sinceMs = (thenMs: number): number => Math.abs(cluster.nowMs - thenMs);
    let inspectedMs = cluster.nowMs;
    let triedMs = cluster.nowMs;
    let pauseMs = 0;
    let added: AddedExport | undefined;
    for (;;) {
      if (sinceMs(triedMs) >= pauseMs) {
        const isNew = added === undefined;
        added ??= await this.#attempt(() => this.#export());
        if (added !== undefined && (await this.#prune(added, { isNew }))) pauseMs = Infinity;
        else pauseMs = isNew ? exportPauseMs : Math.min(2 * pauseMs, prunePauseMsMax);
        triedMs = cluster.nowMs;
      }
      if (sinceMs(inspectedMs) >= inspectionIntervalMs || recording.hasHadFailures) {
        inspectedMs = cluster.nowMs;
        await this.#attempt(() => cluster.check());
        if ((await this.#attempt(() => recording.isWhole())) === false) {
          recording.stop();
          return err.line('the destination has lost files of the current base, so a new one begins');
        }
      }
      if (sinceMs(recording.beganMs) >= lifetimeMsOf(recording)) return;
      await io.sleep(pollMs, signal);
    }
  }

  async #export(): Promise<AddedExport | undefined> {
    const added = await addExport(this.#context);
    if (added === undefined) await this.#context.err.line(noKeys);
    return added;
  }

  /** Returns whether nothing is left to try again. */
  async #prune(added: AddedExport, { isNew }: { readonly isNew: boolean }): Promise<boolean> {
    const pruned = await this.#attempt(() => prune(added, this.#context));
    const pacer = new Pacer(this.#context.io);
    for (const files of pruned?.deleted ?? []) {
      if (pacer.isDue) await pacer.pause();
      await this.#report(`deleted ${files}`);
    }
    if (isNew) await this.#report(textOfAdded(added, pruned?.deletedFiles ?? 0));
    for (const warning of pruned?.warnings ?? []) await this.#context.err.line(`warning: ${warning}`);
    return pruned?.hasFailed === false;
  }

  /** The recording goes on whatever else fails. It notices by itself if the rights have gone. */
  async #attempt<Result>(step: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await step();
    } catch (error) {
      if (error instanceof ForeignClusterError || this.#context.signal.aborted) throw error;
      await this.#context.err.line(`this will be tried again: ${sentenceOf(error)}`);
      return undefined;
    }
  }
}

function lifetimeMsOf({ hasOutgrownBase, changesLength }: Recording): number {
  if (!hasOutgrownBase) return baseAgeMsMax;
  return changesLength < changesLengthMax ? baseAgeMsMin : 0;
}
