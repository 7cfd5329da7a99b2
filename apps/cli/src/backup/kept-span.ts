import { messageOf } from '../errors.js';
import type { CliIo } from '../io.js';
import { counted } from '../terminal/format.js';
import { catalogOf, exportsIn, labelAt, pointsOf } from './catalog.js';
import { readChecked } from './checked-files.js';
import type { Destination } from './destination.js';
import { checksumOf, numbered } from './files.js';
import type { Listing } from './listing.js';
import type { SourceCluster } from './source-cluster.js';
import { duration } from './times.js';

interface Context {
  readonly cluster: SourceCluster;
  readonly destination: Destination;
  readonly io: CliIo;
}

export interface Keeping {
  /** It is infinite for `--keep forever`, and while the record cannot be read. */
  readonly keepMs: number;
  readonly problem?: string;
}

const dayMs = 86_400_000;
const keptDaysDefault = 7;

/** How far back a destination keeps its backups. Each change is a new numbered record, so it needs no right to delete. */
export class KeptSpan {
  readonly #context: Context;
  readonly #givenMs: number | undefined;
  #recordedMs: number | undefined;

  constructor(context: Context, givenMs: number | undefined) {
    this.#context = context;
    this.#givenMs = givenMs;
  }

  /** Records the span of `--keep`, if that was given. */
  async begin(listing: Listing): Promise<Keeping> {
    const keeping = await this.read(listing);
    if (this.#givenMs === undefined || this.#givenMs === this.#recordedMs) return keeping;
    return this.#record(this.#givenMs, listing);
  }

  /** Returns the recorded span, which another run may have changed. If it is missing, or shorter than `--keep`, it is recorded anew. */
  async read(listing: Listing): Promise<Keeping> {
    const records = newestRecordsIn(listing);
    if (records.length === 0)
      return this.#record(this.#givenMs ?? this.#recordedMs ?? this.#defaultMs(listing), listing);
    try {
      const contents = await Promise.all(
        records.map((record) => readChecked(this.#context.destination, record)),
      );
      this.#recordedMs = Math.max(...contents.map((bytes) => Number(bytes.toString())));
    } catch (error) {
      const problem = `nothing is deleted, because ${messageOf(error)}; a run with --keep records the span again`;
      return { keepMs: Infinity, problem };
    }
    const keepMs = Math.max(this.#recordedMs, this.#givenMs ?? 0);
    return keepMs > this.#recordedMs ? this.#record(keepMs, listing) : { keepMs };
  }

  /** Release 0.8 recorded no span, so the oldest export is the only hint at it. */
  #defaultMs(listing: Listing): number {
    const { cluster, io } = this.#context;
    let days = keptDaysDefault;
    for (const point of pointsOf(exportsIn(catalogOf(listing)))) {
      const ageMs = Math.max(cluster.nowMs, io.nowMs() - labelAt(point).skewMs) - point.atMs;
      days = Math.max(days, Math.ceil(ageMs / dayMs));
    }
    return days * dayMs;
  }

  async #record(keepMs: number, listing: Listing): Promise<Keeping> {
    const stem = numbered('keep', (newestRecordsIn(listing)[0]?.number ?? -1) + 1);
    const bytes = Buffer.from(`${keepMs}\n`);
    await this.#context.destination.write(`${stem}_${checksumOf(stem, bytes)}.txt`, bytes);
    this.#recordedMs = keepMs;
    return { keepMs };
  }
}

/** Returns the records with the highest number. There are several if runs recorded at the same time. */
export function newestRecordsIn(listing: Listing): { readonly name: string; readonly number: number }[] {
  const records = [...listing.others.keys()].flatMap((name) => {
    const number = /^keep_(\d+)_[\da-f]{16}\.txt$/.exec(name)?.[1];
    return number === undefined ? [] : { name, number: Number(number) };
  });
  records.sort((a, b) => b.number - a.number);
  return records.filter(({ number }) => number === records[0]!.number);
}

/** This is the parser of `--keep`. */
export function keepMsOf(text: string): number {
  return text.trim().toLowerCase() === 'forever' ? Infinity : duration(text);
}

/** Spells the unit out, because other tools take `6m` for six months. */
export function textOfKeep(keepMs: number): string {
  if (keepMs === Infinity) return 'forever';
  const units = Object.entries({ day: dayMs, hour: 3_600_000, minute: 60_000 });
  const [unit, unitMs] = units.find(([, ms]) => keepMs % ms === 0) ?? ['second', 1_000];
  return `for ${counted(keepMs / unitMs, unit)}`;
}
