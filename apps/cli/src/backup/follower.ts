/** Keeps a recording running, and begins a new base with a new export now and then. The old recording goes on until the new base is stored. */
import { sentenceOf } from '../errors.js';
import { formatTime } from '../terminal/format.js';
import { addExport, type BackupContext, noKeys, textOfAdded } from './add-export.js';
import { Recording } from './recording.js';
import { ForeignClusterError } from './source-cluster.js';

const baseAgeMsMax = 24 * 3_600_000;

/** Changes that outgrow a small base again and again cause no more than one export in this time. A failed export is repeated after it too. */
const exportPauseMs = 60_000;

/** The follower looks this often whether its files are still there, and also after the destination has failed. */
const inspectionIntervalMs = 600_000;

const pollMs = 250;

export class Follower {
  readonly #context: BackupContext;
  readonly #report: (line: string) => Promise<void>;
  readonly #end = new AbortController();
  readonly #recordings = new Set<Recording>();
  #storedAtMs: number;

  /** @param storedAtMs is the time of the newest state that earlier runs have stored, or 0 */
  constructor(context: BackupContext, storedAtMs: number, report: (line: string) => Promise<void>) {
    this.#context = { ...context, signal: AbortSignal.any([context.signal, this.#end.signal]) };
    this.#storedAtMs = storedAtMs;
    this.#report = report;
  }

  /** The time of the newest state that can be restored, or 0 if there is none. */
  get storedAtMs(): number {
    return Math.max(this.#storedAtMs, ...[...this.#recordings].map(({ storedAtMs = 0 }) => storedAtMs));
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
    const [older, recording] = [[...this.#recordings], new Recording(this.#context)];
    this.#recordings.add(recording);
    recording.ended.catch((error: unknown) => this.#end.abort(error));
    while (recording.storedAtMs === undefined) await io.sleep(pollMs, signal);
    await this.#report(`stored the base of ${formatTime(recording.storedAtMs)}, and follows the changes`);
    this.#storedAtMs = this.storedAtMs;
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
    let [exportAtMs, inspectAtMs] = [0, cluster.nowMs + inspectionIntervalMs];
    for (;;) {
      if (cluster.nowMs >= exportAtMs)
        exportAtMs =
          (await this.#attempt(() => this.#export())) === true ? Infinity : cluster.nowMs + exportPauseMs;
      if (cluster.nowMs >= inspectAtMs || recording.hasHadFailures) {
        inspectAtMs = cluster.nowMs + inspectionIntervalMs;
        if ((await this.#attempt(() => recording.isWhole())) === false)
          return err.line('the destination has lost files of the current base, so a new one begins');
      }
      const ageMs = cluster.nowMs - recording.beganMs;
      if (ageMs >= (recording.hasOutgrownBase ? exportPauseMs : baseAgeMsMax)) return;
      await io.sleep(pollMs, signal);
    }
  }

  async #export(): Promise<boolean> {
    const added = await addExport(this.#context);
    await (added === undefined ? this.#context.err.line(noKeys) : this.#report(textOfAdded(added)));
    return added !== undefined;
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
