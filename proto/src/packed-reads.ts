/** Packs the keys of an atomic read or a hold, and the entries of the answer. `AtomicReadRequest` in kv.proto describes the layout. */
import { costOf } from './cost.js';
import type { Version } from './gen/kv/v1/kv.js';

export interface KeyToRead {
  readonly key: Uint8Array;
  /** A version leaves the value out only if the key has that version. */
  readonly omitsValue: boolean | Readonly<Version>;
}

export interface PackedEntry {
  /** The value is undefined if the key is absent, or if the value is left out. */
  readonly value: Uint8Array | undefined;
  /** The size is undefined if the key is absent. */
  readonly valueBytes: number | undefined;
  readonly version: Readonly<Version>;
  readonly expiresAtMs: number;
}

const modes = { value: 0, noValue: 1, valueUnlessVersion: 2 };
const states = { absent: 0, withValue: 1, withoutValue: 2 };
const keyHeadBytes = 3;
const versionBytes = 12;
const entryHeadBytes = 13 + versionBytes;

/** This many keys of an atomic read or a hold cost as much as a small put. */
const keysPerCost = 4;

/** Returns the cost of an atomic read or a hold, as `costOf` does. */
export function costOfKeys(keys: number, bytes: number): number {
  return costOf('read', bytes) + Math.floor(keys / keysPerCost);
}

export function packKeys(keys: readonly KeyToRead[]): Buffer {
  let size = 0;
  for (const { key, omitsValue } of keys)
    size += keyHeadBytes + key.length + (typeof omitsValue === 'boolean' ? 0 : versionBytes);
  const bytes = Buffer.allocUnsafe(size);
  const view = viewOf(bytes);
  let at = 0;
  for (const { key, omitsValue } of keys) {
    const isPlain = typeof omitsValue === 'boolean';
    view.setUint16(at, key.length, true);
    bytes[at + 2] = !isPlain ? modes.valueUnlessVersion : omitsValue ? modes.noValue : modes.value;
    bytes.set(key, at + keyHeadBytes);
    at += keyHeadBytes + key.length;
    if (isPlain) continue;
    writeVersion(view, at, omitsValue);
    at += versionBytes;
  }
  return bytes;
}

/** The keys are views of the bytes. @throws RangeError if the bytes are no list of keys, or a longer one than `keysMax` */
export function unpackKeys(bytes: Uint8Array, keysMax: number): KeyToRead[] {
  const view = viewOf(bytes);
  const { buffer, byteOffset } = view;
  const keys: KeyToRead[] = [];
  for (let at = 0; at < bytes.length;) {
    if (keys.length === keysMax) throw new RangeError(`there are more than ${keysMax} keys`);
    const mode = bytes[at + 2];
    const length = mode === undefined ? 0 : view.getUint16(at, true);
    const start = at + keyHeadBytes;
    const hasVersion = mode === modes.valueUnlessVersion;
    at = start + length + (hasVersion ? versionBytes : 0);
    if (at > bytes.length) throw new RangeError('the last key is cut short');
    if (mode! > modes.valueUnlessVersion) throw new RangeError(`the mode ${mode} of a key is not known`);
    const key = new Uint8Array(buffer, byteOffset + start, length);
    keys.push({ key, omitsValue: hasVersion ? versionAt(view, start + length) : mode === modes.noValue });
  }
  return keys;
}

export function packEntries(entries: readonly PackedEntry[]): Buffer {
  let size = 0;
  for (const { value } of entries) size += entryHeadBytes + (value?.length ?? 0);
  const bytes = Buffer.allocUnsafe(size);
  const view = viewOf(bytes);
  let at = 0;
  for (const { value, valueBytes, version, expiresAtMs } of entries) {
    bytes[at] = valueBytes === undefined ? states.absent : value ? states.withValue : states.withoutValue;
    view.setUint32(at + 1, valueBytes ?? 0, true);
    writeVersion(view, at + 5, version);
    view.setFloat64(at + 5 + versionBytes, expiresAtMs, true);
    at += entryHeadBytes;
    if (value === undefined) continue;
    bytes.set(value, at);
    at += value.length;
  }
  return bytes;
}

/** The values are views of the bytes. Returns undefined if the bytes are no list of entries. */
export function unpackEntries(bytes: Buffer): PackedEntry[] | undefined {
  const view = viewOf(bytes);
  const entries: PackedEntry[] = [];
  for (let at = 0; at < bytes.length;) {
    const state = bytes[at]!;
    const start = at + entryHeadBytes;
    if (start > bytes.length || state > states.withoutValue) return undefined;
    const valueBytes = view.getUint32(at + 1, true);
    const end = state === states.withValue ? start + valueBytes : start;
    if (end > bytes.length) return undefined;
    entries.push({
      value: state === states.withValue ? bytes.subarray(start, end) : undefined,
      valueBytes: state === states.absent ? undefined : valueBytes,
      version: versionAt(view, at + 5),
      expiresAtMs: view.getFloat64(at + 5 + versionBytes, true),
    });
    at = end;
  }
  return entries;
}

function writeVersion(view: DataView, at: number, { timestamp, node }: Readonly<Version>): void {
  view.setFloat64(at, timestamp, true);
  view.setUint32(at + 8, node, true);
}

function versionAt(view: DataView, at: number): Version {
  return { timestamp: view.getFloat64(at, true), node: view.getUint32(at + 8, true) };
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
