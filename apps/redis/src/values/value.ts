/** Reads and changes an entry's value as one of Redis's types. Each function throws a CommandError for another type or a damaged value. */
import { compareVersions, type EntryMetadata, valueBytesMax, type Version } from '@kv/client';

import { CommandError, refusal } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import type { Collection, CollectionType } from './collections.js';
import { damaged, decode, encodeString, hasMarker, storedTypeOf, type TypeName } from './encoding.js';
import { Revision } from './revision.js';

/** The stored bytes, or a collection that is encoded only when it is written. */
export type Value = Uint8Array | Pick<Revision, 'type' | 'byteLength' | 'encode' | 'storedAs'>;

export interface Entry {
  readonly value: Value;
  /** The expiry in Unix milliseconds, or `undefined` if the entry never expires. */
  readonly expiresAtMs: number | undefined;
  /** Only an entry that was read from the cluster has a version. */
  readonly version?: Version | undefined;
}

export function isSameVersion(one: Version | undefined, other: Version | undefined): boolean {
  return one === undefined || other === undefined ? one === other : compareVersions(one, other) === 0;
}

export function bytesOf(value: Value): Uint8Array {
  return ArrayBuffer.isView(value) ? value : value.encode();
}

/** Returns the entry of a key whose value was not fetched. */
export function unfetchedEntry({ valueBytes = 0, version, expiresAtMs }: EntryMetadata): Entry {
  return { value: new UnfetchedValue(valueBytes), version, expiresAtMs };
}

/** Stands in for a value of which only the size was read. Any other use of it is a bug, and throws. */
class UnfetchedValue {
  constructor(readonly byteLength: number) {}

  get type(): never {
    return this.encode();
  }

  storedAs(): never {
    return this.encode();
  }

  encode(): never {
    throw new Error('the value was not fetched');
  }
}

export function storedBytesOf(entry: Entry | undefined): number {
  return entry?.value.byteLength ?? 0;
}

export function typeOf(value: Value): TypeName {
  return ArrayBuffer.isView(value) ? storedTypeOf(value) : value.type;
}

/** Returns `null` for an absent key. */
export function stringOf(entry: Entry | undefined): Uint8Array | null {
  if (entry === undefined) return null;
  if (typeOf(entry.value) !== 'string') throw wrongType();
  const bytes = bytesOf(entry.value);
  if (!hasMarker(bytes)) return bytes;
  const items = decode(bytes);
  if (items.length !== 1) throw damaged('a string must be one item');
  return bulk(items[0]!);
}

/** Returns the stored form of a string. */
export function storedString(string: Buffer): Buffer {
  const bytes = encodeString(string);
  checkValueBytes(bytes.length);
  return bytes;
}

export function checkValueBytes(length: number): void {
  if (length > valueBytesMax)
    throw refusal(`a value may have ${valueBytesMax} bytes, and this one has ${length}`);
}

/** Returns the collection for reading. That of an absent key is empty. */
export function collectionOf<C extends Collection>(Type: CollectionType<C>, entry: Entry | undefined): C {
  return revisionOf(Type, entry).collection;
}

/** Changes a collection, and keeps its expiry. As in Redis, a collection that becomes empty is deleted. */
export function edit<C extends Collection, Result>(
  Type: CollectionType<C>,
  entry: Entry | undefined,
  change: (collection: C) => Result,
): { readonly reply: Result; readonly entry: Entry | undefined } {
  const before = revisionOf(Type, entry);
  const { result: reply, revision } = before.edit(change);
  if (revision === before) return { reply, entry };
  if (revision.collection.size === 0) return { reply, entry: undefined };
  return { reply, entry: { value: revision, expiresAtMs: entry?.expiresAtMs } };
}

/** The commands that get the same bytes of a key also share their decoding. */
const decoded = new WeakMap<Uint8Array, object>();

/** Lets the bytes that a value was encoded to take over its collection, so that they need no decoding. */
export function passOnDecoding(value: Value, bytes: Uint8Array): void {
  if (!ArrayBuffer.isView(value)) decoded.set(bytes, value.storedAs(bytes));
}

function revisionOf<C extends Collection>(Type: CollectionType<C>, entry: Entry | undefined): Revision<C> {
  if (entry === undefined) return new Revision(Type, { stored: undefined });
  const { value } = entry;
  if (typeOf(value) !== Type.type) throw wrongType();
  if (!ArrayBuffer.isView(value)) return value as Revision<C>;
  if (!decoded.has(value)) decoded.set(value, new Revision(Type, { stored: value }));
  return decoded.get(value) as Revision<C>;
}

function wrongType(): CommandError {
  return new CommandError('WRONGTYPE Operation against a key holding the wrong kind of value');
}
