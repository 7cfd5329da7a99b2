/**
 * Holds the names and sizes of a destination's files. A continuous backup leaves three million files a year, whose names would fill
 * the heap. So those are packed into 24 bytes each, and are unpacked for one series at a time.
 */
import { type Mark, numbered, seriesIdOf, type StoredFile, storedFileOf } from './files.js';

type Entry = readonly [name: string, bytes: number];

export class Listing implements Iterable<Entry> {
  /** Maps the id of each series to its files and labels. */
  readonly series = new Map<string, SeriesListing>();
  /** Maps the name of each file that belongs to no series to its size. */
  readonly others = new Map<string, number>();

  constructor(entries: Iterable<Entry> = []) {
    for (const [name, bytes] of entries) this.add(name, bytes);
  }

  add(name: string, bytes: number): void {
    const id = seriesIdOf(name);
    if (id === undefined) return void this.others.set(copyOf(name), bytes);
    if (!this.series.has(id)) this.series.set(copyOf(id), new SeriesListing(copyOf(id)));
    this.series.get(id)!.add(name, bytes);
  }

  /** Returns undefined if the file is not listed. */
  sizeOf(name: string): number | undefined {
    const id = seriesIdOf(name);
    return id === undefined ? this.others.get(name) : this.series.get(id)?.sizeOf(name);
  }

  /** Returns whether the file is not listed, although its series is listed up to its number. */
  hasSkipped(name: string): boolean {
    const series = this.series.get(seriesIdOf(name) ?? '');
    return series !== undefined && numberOf(name) <= series.numberMax && series.sizeOf(name) === undefined;
  }

  /** Removes the files of each series that a later listing no longer has. */
  removeDeleted(later: Listing): void {
    for (const [id, series] of [...this.series]) {
      const remaining = [...series].filter(([name]) => later.sizeOf(name) !== undefined);
      if (remaining.length === series.count) continue;
      this.series.delete(id);
      for (const [name, bytes] of remaining) this.add(name, bytes);
    }
  }

  *[Symbol.iterator](): Generator<Entry, void> {
    yield* this.others;
    for (const series of this.series.values()) yield* series;
  }
}

/** Only a name of this form can be rebuilt exactly from a slot. */
const packablePattern = /^changes-[^_]+_(\d{6})_([1-9]\d{0,13})-([1-9]\d{0,13})_([\da-f]{16})\.ndjson\.gz$/;

/** A slot has its fields at these offsets. The number of a file is the index of its slot, and a free slot holds zeros. */
const offsets = { fromMs: 0, atMs: 6, checksum: 12, size: 20 };
const slotBytes = 24;
const timeBytes = 6;
const sizeMax = 0xffff_ffff;
const growthFactor = 1.25;
const noSlots = Buffer.alloc(0);

export class SeriesListing implements Iterable<Entry> {
  count = 0;
  bytes = 0;
  numberMax = -1;
  /** Maps the names that are not packed, such as those of labels and exports, to their sizes. */
  readonly plain = new Map<string, number>();
  readonly #id: string;
  #slots = noSlots;

  constructor(id: string) {
    this.#id = id;
  }

  add(name: string, bytes: number): void {
    if (this.sizeOf(name) !== undefined) return;
    this.count += 1;
    this.bytes += bytes;
    this.numberMax = Math.max(this.numberMax, numberOf(name));
    if (!this.#pack(name, bytes)) this.plain.set(copyOf(name), bytes);
  }

  sizeOf(name: string): number | undefined {
    const file = this.#packedFile(numberOf(name));
    return file?.name === name ? file.bytes : this.plain.get(name);
  }

  /** Returns the name that sorts first. */
  firstName(): string {
    const [packed] = this.#packedFiles();
    return [...this.plain.keys()].concat(packed?.name ?? []).sort()[0]!;
  }

  /** Returns the files in the order of their numbers, without labels and temporary files. */
  files(): StoredFile[] {
    const plain = [...this.plain.keys()].flatMap((name) => storedFileOf(name) ?? []);
    return [...plain, ...this.#packedFiles()].sort(
      (a, b) => a.number - b.number || (a.name < b.name ? -1 : 1),
    );
  }

  *[Symbol.iterator](): Generator<Entry, void> {
    for (const { name, bytes } of this.#packedFiles()) yield [name, bytes];
    yield* this.plain;
  }

  /** Returns false if the file does not fit a slot, or if another file has the same number. */
  #pack(name: string, bytes: number): boolean {
    const [, number, fromMs, atMs, checksum] = packablePattern.exec(name) ?? [];
    if (checksum === undefined || bytes > sizeMax || this.#packedFile(Number(number))) return false;
    const start = Number(number) * slotBytes;
    if (start >= this.#slots.length) {
      const grown = Buffer.alloc(Math.ceil((Number(number) + 1) * growthFactor) * slotBytes);
      this.#slots.copy(grown);
      this.#slots = grown;
    }
    this.#slots.writeUIntLE(Number(fromMs), start + offsets.fromMs, timeBytes);
    this.#slots.writeUIntLE(Number(atMs), start + offsets.atMs, timeBytes);
    this.#slots.write(checksum, start + offsets.checksum, 'hex');
    this.#slots.writeUInt32LE(bytes, start + offsets.size);
    return true;
  }

  *#packedFiles(): Generator<PackedFile, void> {
    for (let number = 0; number * slotBytes < this.#slots.length; number += 1) {
      const file = this.#packedFile(number);
      if (file !== undefined) yield file;
    }
  }

  #packedFile(number: number): PackedFile | undefined {
    if (number * slotBytes >= this.#slots.length) return undefined;
    const file = new PackedFile(this.#id, this.#slots, number);
    return file.marks.atMs === 0 ? undefined : file;
  }
}

/** Reads one slot. The name is built only on demand, because most callers need just the times. */
class PackedFile implements StoredFile {
  readonly number: number;
  readonly marks: Mark;
  readonly #id: string;
  readonly #slots: Buffer;

  constructor(id: string, slots: Buffer, number: number) {
    this.#id = id;
    this.#slots = slots;
    this.number = number;
    this.marks = {
      fromMs: slots.readUIntLE(number * slotBytes + offsets.fromMs, timeBytes),
      atMs: slots.readUIntLE(number * slotBytes + offsets.atMs, timeBytes),
    };
  }

  get name(): string {
    const { fromMs, atMs } = this.marks;
    const start = this.number * slotBytes;
    const checksum = this.#slots.toString('hex', start + offsets.checksum, start + offsets.size);
    return `changes-${numbered(this.#id, this.number)}_${fromMs}-${atMs}_${checksum}.ndjson.gz`;
  }

  get bytes(): number {
    return this.#slots.readUInt32LE(this.number * slotBytes + offsets.size);
  }
}

function numberOf(name: string): number {
  return Number(/_(\d+)_/.exec(name)?.[1] ?? 0);
}

/** A substring keeps the whole text alive that it was cut from, which for a bucket is a page of a thousand names. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
