import { TextDecoder, TextEncoder } from 'node:util';

import { KvError } from '@kv/errors';
import { isTimestamp, type Timestamp, zeroTimestamp } from '@kv/hlc';

import { damagedFile } from '../files/damaged-file.js';
import { isMissing } from '../files/file-errors.js';
import { readFully } from '../files/read-fully.js';
import { withFile } from '../files/with-file.js';
import { isPartitionCount } from '../limits.js';
import type { Durability } from '../options.js';
import type { FileSystem } from '../ports.js';
import { xxh32 } from '../record/xxh32.js';
import { dataFileOf, joinPath, manifestName } from './file-names.js';
import { createWhole, writeFully } from './write-file.js';

/**
 * The one file that says which others count. Two lines of text:
 *
 *     kv-storage <format version> <XXH32 of the second line, in hexadecimal>
 *     {"partitions":…}
 *
 * It is replaced as a whole, and always before anything depends on what it says.
 */
export interface Manifest extends PurgeFloors, Features {
  readonly partitions: number;
  /** Is true if tombstones were kept. A directory that has dropped some must never replicate. */
  readonly retainTombstones: boolean;
  /** Sequence of the current checkpoint, 0 = none. */
  readonly snapshot: number;
  /** Log files from here on belong on top of the checkpoint. */
  readonly logFirst: number;
  /** The newest log file known to exist; 0 before the first. A later one that a crash left unmentioned holds nothing acknowledged. */
  readonly logLast: number;
  /** Sequence of the first batch in `logFirst`. */
  readonly batchFirst: number;
  /** The clock's ceiling when the manifest was last replaced. The log may have a larger one. */
  readonly ceiling: Timestamp;
  /**
   * The newest timestamp when the manifest was last replaced, which covers records that have
   * since left the files.
   */
  readonly newestTimestamp: Timestamp;
  /** The incarnation is 1 for a new directory, and the next odd number after each loss. */
  readonly incarnation: number;
  /** The latest incarnations that only crashes have begun. It is ignored unless it ends at `incarnation`. */
  readonly crashes?: Crashes | undefined;
  /** Partitions that may have lost acknowledged records. */
  readonly suspect: readonly number[];
  /** The suspect partitions whose files were damaged or missing. Releases before 0.12 leave this list as it is. */
  readonly damaged?: readonly number[] | undefined;
  /** Files in which damage was found: set aside, not removed, once nothing depends on them. */
  readonly quarantine: readonly string[];
  /** The run that has the directory open; null after one that synced everything and closed. */
  readonly running: Run | null;
  /** The end of the newest log when a run closed cleanly. It is ignored unless it is about `logLast`. */
  readonly closed?: ClosedLog | undefined;
}

/** What the files may hold beside plain records. Each raises the format version, so that older programs stay away. */
export interface Features {
  /** The files may hold promises and renewed records. */
  readonly updates?: true | undefined;
  /** The files may hold intents and statuses too. */
  readonly transactions?: true | undefined;
  /** The files of a node may hold values above 1 MiB. An embedded store has always taken such values, and never sets this. */
  readonly largeValues?: true | undefined;
}

/** The purge floors of a replica (protocol rule *Purge rounds*). An absent floor is 0. */
export interface PurgeFloors {
  /** The floor of the newest round that was entered. */
  readonly purgeFloor?: Timestamp | undefined;
  /** Holds a time for each partition. What was deleted, or had expired, before that time is gone. */
  readonly purgedBelow?: readonly Timestamp[] | undefined;
}

/** Crashes of the machine, and no other loss, have led from one incarnation to another. */
export interface Crashes {
  readonly from: number;
  readonly to: number;
}

export interface ClosedLog {
  readonly log: number;
  /** Sequence of the last batch that counts: all up to it are on stable storage. */
  readonly lastBatch: number;
}

export interface Run {
  readonly durability: Durability;
  /** The id of the machine's boot, or an empty string if it is unknown. */
  readonly boot: string;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

const formatName = 'kv-storage';
const formatVersions = { plain: 3, withUpdates: 4, withTransactions: 5, withLargeValues: 6 };
const manifestBytesMax = 16 * 1024 * 1024;

export function firstManifest({
  partitions,
  retainTombstones,
}: {
  readonly partitions: number;
  readonly retainTombstones: boolean;
}): Manifest {
  return {
    partitions,
    retainTombstones,
    snapshot: 0,
    logFirst: 1,
    logLast: 0,
    batchFirst: 1,
    ceiling: zeroTimestamp,
    newestTimestamp: zeroTimestamp,
    incarnation: 1,
    suspect: [],
    quarantine: [],
    running: null,
  };
}

/**
 * @param wasUsed says that the directory is known to have held a store
 * @returns undefined if the directory has no manifest
 * @throws KvError `corrupt` if the file is damaged, or of another program or a newer version; it names the file
 */
export async function readManifest(
  fileSystem: FileSystem,
  directory: string,
  { wasUsed = false } = {},
): Promise<Manifest | undefined> {
  const path = joinPath(directory, manifestName);
  let text: string;
  try {
    text = await withFile(fileSystem, path, async (file, size) => {
      if (size > manifestBytesMax) return '';
      const bytes = new Uint8Array(size);
      await readFully(file, bytes, 0);
      return decoder.decode(bytes);
    });
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
  // Damage can leave zeros or junk, so the files beside the manifest also tell whose directory this is.
  const isOurs = wasUsed || isNearlyOurs(text) || (await fileSystem.list(directory)).some(dataFileOf);
  if (!isOurs) throw notOurs(path);
  return parseManifest(text, path);
}

export function parseManifest(text: string, path: string): Manifest {
  // Git may have checked the file out with the line ends of Windows.
  const [first = '', second = '', ...rest] = text.split(/\r?\n/);
  const [name, version = '', checksum] = first.split(' ');
  if (name !== formatName) {
    throw damagedFile(`${path} is damaged: its first line does not begin with ${formatName}`);
  }
  if (!/^[1-9]\d{0,8}$/.test(version)) {
    throw damagedFile(`${path} is damaged: its format version is not a number`);
  }
  const known = Object.values(formatVersions);
  if (!known.includes(Number(version))) {
    throw new KvError(
      'corrupt',
      `${path} has format version ${version}, this program knows ${known[0]} to ${known.at(-1)}: use the program that wrote it`,
    );
  }
  if (checksumOf(second) !== checksum || rest.join('') !== '') {
    throw damagedFile(`${path} is damaged: its checksum does not match`);
  }
  const manifest: unknown = JSON.parse(second);
  if (!isManifest(manifest)) throw damagedFile(`${path} has fields out of range`);
  if (Number(version) !== formatVersionOf(manifest)) {
    throw damagedFile(`${path} is damaged: format version ${version} does not match its fields`);
  }
  return manifest;
}

export function formatManifest(manifest: Manifest): string {
  const json = JSON.stringify(manifest);
  return `${formatName} ${formatVersionOf(manifest)} ${checksumOf(json)}\n${json}\n`;
}

function formatVersionOf({ updates, transactions, largeValues }: Manifest): number {
  if (largeValues === true) return formatVersions.withLargeValues;
  if (transactions === true) return formatVersions.withTransactions;
  return updates === true ? formatVersions.withUpdates : formatVersions.plain;
}

/**
 * Returns the oldest incarnation whose synced batches the log must still have (protocol rule *Synced length*).
 * Any other loss leaves `crashes` behind, even under release 0.17, which keeps that field without understanding it.
 */
export function syncedSinceIncarnation({ incarnation, crashes }: Manifest): number {
  return crashes?.to === incarnation ? crashes.from : incarnation;
}

/** Returns whether recovery needs this file. */
export function inChain({ snapshot, logFirst }: Manifest, name: string): boolean {
  const file = dataFileOf(name);
  if (file === undefined || file.kind === 'temporary') return false;
  return file.kind === 'log' ? file.sequence >= logFirst : file.sequence === snapshot;
}

export interface ManifestFile {
  readonly current: Manifest;
  /**
   * A copy of `current.incarnation` that is cheap to read for every message. `current` may change its shape
   * with each update.
   */
  readonly incarnation: number;
  /**
   * Durably changes some fields. Changes are made one after the other, each to what the one before left; one that fails
   * changes nothing.
   */
  update(change: Partial<Manifest> | ((current: Manifest) => Partial<Manifest>)): Promise<void>;
}

/** The manifests that a store may find in its directory. A write that failed may still have replaced the file. */
export interface OwnManifests {
  /** Adds a manifest that the store has read from `path`, or has written there. */
  add(manifest: Manifest, path: string): Promise<void>;
  /** Call this once the last manifest is in place. An earlier one can then only come from a restored copy. */
  forgetEarlier(): void;
}

export function createManifestFile(
  fileSystem: FileSystem,
  directory: string,
  start: Manifest,
  own?: OwnManifests,
): ManifestFile {
  return new WholeManifestFile(fileSystem, directory, start, own);
}

type Change = Parameters<ManifestFile['update']>[0];

class WholeManifestFile implements ManifestFile {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #own: OwnManifests | undefined;
  #current: Manifest;
  #incarnation: number;
  #last: Promise<void> = Promise.resolve();

  constructor(fileSystem: FileSystem, directory: string, start: Manifest, own?: OwnManifests) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#own = own;
    this.#current = start;
    this.#incarnation = start.incarnation;
  }

  get current(): Manifest {
    return this.#current;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  update(change: Change): Promise<void> {
    const done = this.#last.then(() => this.#replace(change));
    this.#last = done.catch(() => undefined);
    return done;
  }

  async #replace(change: Change): Promise<void> {
    const current = this.#current;
    const next = { ...current, ...(typeof change === 'function' ? change(current) : change) };
    const bytes = encoder.encode(formatManifest(next));
    const place = { directory: this.#directory, name: manifestName };
    const { file } = await createWhole(this.#fileSystem, place, async (file, temporaryPath) => {
      await writeFully(file, bytes, 0);
      await file.sync();
      await this.#own?.add(next, temporaryPath);
    });
    this.#own?.forgetEarlier();
    this.#current = next;
    this.#incarnation = next.incarnation;
    await file.close();
  }
}

function checksumOf(line: string): string {
  return xxh32(encoder.encode(line)).toString(16).padStart(8, '0');
}

function notOurs(path: string): KvError {
  return new KvError(
    'corrupt',
    `${path} is not a manifest of this store: the directory belongs to another program`,
  );
}

/**
 * Recognizes a manifest with flipped bits in its format name. If the error blamed another program, users
 * might give up data that is theirs.
 */
function isNearlyOurs(text: string): boolean {
  const wrong = Array.from(formatName).filter((character, index) => text[index] !== character).length;
  return wrong <= 2;
}

function isManifest(value: unknown): value is Manifest {
  if (typeof value !== 'object' || value === null) return false;
  const manifest = value as { readonly [Name in keyof Manifest]?: unknown };
  const { partitions, suspect, damaged = [], running, closed, purgeFloor = 0, purgedBelow = [] } = manifest;
  return (
    isPartitionCount(partitions) &&
    typeof manifest.retainTombstones === 'boolean' &&
    [manifest.snapshot, manifest.logFirst, manifest.logLast, manifest.batchFirst].every(isCount) &&
    isCount(manifest.incarnation) &&
    manifest.incarnation >= 1 &&
    (manifest.crashes === undefined || isCrashes(manifest.crashes)) &&
    [manifest.ceiling, manifest.newestTimestamp, purgeFloor].every(isTime) &&
    Array.isArray(purgedBelow) &&
    purgedBelow.every(isTime) &&
    isPartitionList(suspect, partitions) &&
    isPartitionList(damaged, partitions) &&
    Array.isArray(manifest.quarantine) &&
    manifest.quarantine.every((name) => typeof name === 'string' && dataFileOf(name) !== undefined) &&
    (manifest.updates === undefined || manifest.updates === true) &&
    (manifest.transactions === undefined || (manifest.transactions === true && manifest.updates === true)) &&
    (manifest.largeValues === undefined ||
      (manifest.largeValues === true && manifest.transactions === true)) &&
    (running === null || isRun(running)) &&
    (closed === undefined || isClosedLog(closed))
  );
}

function isPartitionList(value: unknown, partitions: number): boolean {
  return Array.isArray(value) && value.every((partition) => isCount(partition) && partition < partitions);
}

function isRun(value: unknown): value is Run {
  if (typeof value !== 'object' || value === null) return false;
  const { durability, boot } = value as { readonly [Name in keyof Run]?: unknown };
  return (
    (durability === 'always' || durability === 'interval' || durability === 'os') && typeof boot === 'string'
  );
}

function isCrashes(value: unknown): value is Crashes {
  if (typeof value !== 'object' || value === null) return false;
  const { from, to } = value as { readonly [Name in keyof Crashes]?: unknown };
  return isCount(from) && isCount(to) && from <= to;
}

function isClosedLog(value: unknown): value is ClosedLog {
  if (typeof value !== 'object' || value === null) return false;
  const { log, lastBatch } = value as { readonly [Name in keyof ClosedLog]?: unknown };
  return isCount(log) && isCount(lastBatch);
}

function isTime(value: unknown): boolean {
  return isCount(value) && isTimestamp(value);
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
