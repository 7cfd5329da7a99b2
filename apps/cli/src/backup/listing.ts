/**
 * Holds the names and sizes of a destination's files. A continuous backup leaves three million files a year, whose names would fill
 * the heap. So those are packed into 28 bytes each, and are unpacked for one series at a time.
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
    let series = this.series.get(id);
    if (series === undefined) {
      series = new SeriesListing(copyOf(id));
      this.series.set(series.id, series);
    }
    series.add(name, bytes);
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

  /** Removes the matching files of each series. */
  remove(matches: (name: string) => boolean): void {
    for (const [id, series] of [...this.series]) {
      const remaining = [...series].filter(([name]) => !matches(name));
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
const offsets = { fromMs: 0, atMs: 8, checksum: 16, size: 24 };
const slotBytes = 28;
const sizeMax = 0xffff_ffff;
const growthFactor = 1.25;
const noSlots = new DataView(new ArrayBuffer(0));

export class SeriesListing implements Iterable<Entry> {
  readonly id: string;
  /** Maps the names that are not packed, such as those of labels and exports, to their sizes. */
  readonly plain = new Map<string, number>();
  count = 0;
  bytes = 0;
  numberMax = -1;
  atMsMin = Infinity;
  #slots = noSlots;

  constructor(id: string) {
    this.id = id;
  }

  add(name: string, bytes: number): void {
    if (this.#pack(name, bytes) || this.sizeOf(name) !== undefined) return;
    this.plain.set(copyOf(name), bytes);
    this.#tally({ number: numberOf(name), bytes, atMs: storedFileOf(name)?.marks?.atMs ?? Infinity });
  }

  sizeOf(name: string): number | undefined {
    const number = numberOf(name);
    const file = this.#isPacked(number) ? this.#packedFile(number) : undefined;
    return file?.name === name ? file.bytes : this.plain.get(name);
  }

  /** Returns the name that sorts first. */
  firstName(): string {
    const [first] = this;
    return [first![0], ...this.plain.keys()].sort()[0]!;
  }

  /** Returns the files in the order of their numbers, without labels and temporary files. */
  files(): StoredFile[] {
    return this.#plainFiles()
      .concat(this.#packedNumbers().map((number) => this.#packedFile(number)))
      .sort((a, b) => a.number - b.number || (a.name < b.name ? -1 : 1));
  }

  /** Returns the numbers of `files`, without the cost of unpacking them. */
  numbers(): number[] {
    const plain = this.#plainFiles().map(({ number }) => number);
    return plain.concat(this.#packedNumbers()).sort((a, b) => a - b);
  }

  *[Symbol.iterator](): Generator<Entry, void> {
    for (const number of this.#packedNumbers()) {
      const { name, bytes } = this.#packedFile(number);
      yield [name, bytes];
    }
    yield* this.plain;
  }

  /** Returns false if the file does not fit a slot, or if its slot is taken. */
  #pack(name: string, bytes: number): boolean {
    const [, digits, fromMs, atMs, checksum] = packablePattern.exec(name) ?? [];
    const number = Number(digits);
    if (checksum === undefined || bytes > sizeMax || this.#isPacked(number)) return false;
    const start = number * slotBytes;
    if (start >= this.#slots.byteLength) {
      const grown = new Uint8Array(Math.ceil((number + 1) * growthFactor) * slotBytes);
      grown.set(new Uint8Array(this.#slots.buffer));
      this.#slots = new DataView(grown.buffer);
    }
    this.#slots.setFloat64(start + offsets.fromMs, Number(fromMs));
    this.#slots.setFloat64(start + offsets.atMs, Number(atMs));
    this.#slots.setBigUint64(start + offsets.checksum, BigInt(`0x${checksum}`));
    this.#slots.setUint32(start + offsets.size, bytes);
    this.#tally({ number, bytes, atMs: Number(atMs) });
    return true;
  }

  #tally({ number, bytes, atMs }: { number: number; bytes: number; atMs: number }): void {
    this.count += 1;
    this.bytes += bytes;
    this.numberMax = Math.max(this.numberMax, number);
    this.atMsMin = Math.min(this.atMsMin, atMs);
  }

  #plainFiles(): StoredFile[] {
    return [...this.plain.keys()].flatMap((name) => storedFileOf(name) ?? []);
  }

  #packedNumbers(): number[] {
    const numbers: number[] = [];
    const slotCount = this.#slots.byteLength / slotBytes;
    for (let number = 0; number < slotCount; number += 1) if (this.#isPacked(number)) numbers.push(number);
    return numbers;
  }

  #isPacked(number: number): boolean {
    const start = number * slotBytes;
    return start < this.#slots.byteLength && this.#slots.getFloat64(start + offsets.atMs) !== 0;
  }

  #packedFile(number: number): PackedFile {
    return new PackedFile(this.id, this.#slots, number);
  }
}

/** Reads one slot. The name is built only on demand, because most callers need just the times. */
class PackedFile implements StoredFile {
  readonly number: number;
  readonly #id: string;
  readonly #slots: DataView;

  constructor(id: string, slots: DataView, number: number) {
    this.#id = id;
    this.#slots = slots;
    this.number = number;
  }

  get marks(): Mark {
    return {
      fromMs: this.#slots.getFloat64(this.number * slotBytes + offsets.fromMs),
      atMs: this.#slots.getFloat64(this.number * slotBytes + offsets.atMs),
    };
  }

  get name(): string {
    const { fromMs, atMs } = this.marks;
    const checksum = this.#slots.getBigUint64(this.number * slotBytes + offsets.checksum).toString(16);
    return `changes-${numbered(this.#id, this.number)}_${fromMs}-${atMs}_${checksum.padStart(16, '0')}.ndjson.gz`;
  }

  get bytes(): number {
    return this.#slots.getUint32(this.number * slotBytes + offsets.size);
  }
}

function numberOf(name: string): number {
  return Number(/_(\d+)_/.exec(name)?.[1] ?? 0);
}

/** A substring keeps the whole text alive that it was cut from, which for a bucket is a page of a thousand names. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
