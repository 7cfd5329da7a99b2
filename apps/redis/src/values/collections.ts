/** Hashes, sets and lists in memory. Each character of their strings stands for one byte (latin1). */
import { valueBytesMax } from '@kv/client';

import { refusal } from '../resp/errors.js';
import { damaged, itemOverheadBytes, type TypeName, valueOverheadBytes } from './encoding.js';
import type { ScanOrder } from './scan-order.js';

export interface CollectionType<C extends Collection> {
  readonly type: TypeName;
  new (): C;
}

export abstract class Collection {
  /** Counts the changes, so that a command that changes nothing writes nothing. */
  edits = 0;
  /** The pages of a scan share this order until a member is added. It may hold members that have gone. */
  scanOrder: ScanOrder | undefined;
  #storedBytes = valueOverheadBytes;

  get storedBytes(): number {
    return this.#storedBytes;
  }

  abstract get size(): number;
  /** Returns the items in their stored order. */
  abstract items(): readonly string[];
  /** Fills an empty collection with stored items. @throws CommandError */
  abstract load(items: readonly string[]): void;

  /** Must be called before each change, with the items that come and go. @throws CommandError if the value would be too large */
  protected account(added: readonly string[], removed: readonly string[]): void {
    const bytes = this.#storedBytes + bytesOf(added) - bytesOf(removed);
    if (bytes > valueBytesMax)
      throw refusal(
        `a hash, a set, a sorted set or a list is one value, which may have ${valueBytesMax} bytes`,
      );
    this.#storedBytes = bytes;
    this.edits += 1;
    if (added.length > removed.length) this.scanOrder = undefined;
  }
}

export class Hash extends Collection {
  static readonly type = 'hash';
  readonly #fields = new Map<string, string>();

  get fields(): ReadonlyMap<string, string> {
    return this.#fields;
  }

  get size(): number {
    return this.#fields.size;
  }

  items(): string[] {
    const items: string[] = [];
    this.#fields.forEach((value, field) => items.push(field, value));
    return items;
  }

  load(items: readonly string[]): void {
    this.account(items, []);
    for (let at = 1; at < items.length; at += 2) this.#fields.set(items[at - 1]!, items[at]!);
    if (2 * this.size !== items.length) throw damaged('a field is repeated, or has no value');
  }

  /** Returns whether the field is new. */
  set(field: string, value: string): boolean {
    const old = this.#fields.get(field);
    this.account([field, value], old === undefined ? [] : [field, old]);
    this.#fields.set(field, value);
    return old === undefined;
  }

  delete(field: string): boolean {
    const old = this.#fields.get(field);
    if (old !== undefined) this.account([], [field, old]);
    return this.#fields.delete(field);
  }
}

export class MemberSet extends Collection {
  static readonly type = 'set';
  #members = new Set<string>();

  get members(): ReadonlySet<string> {
    return this.#members;
  }

  get size(): number {
    return this.#members.size;
  }

  items(): string[] {
    return [...this.#members];
  }

  load(items: readonly string[]): void {
    this.account(items, []);
    this.#members = new Set(items);
    if (this.size !== items.length) throw damaged('a member is repeated');
  }

  add(member: string): boolean {
    if (this.#members.has(member)) return false;
    this.account([member], []);
    this.#members.add(member);
    return true;
  }

  delete(member: string): boolean {
    if (this.#members.has(member)) this.account([], [member]);
    return this.#members.delete(member);
  }
}

export class List extends Collection {
  static readonly type = 'list';
  #elements: string[] = [];

  get size(): number {
    return this.#elements.length;
  }

  items(): readonly string[] {
    return this.#elements;
  }

  load(items: readonly string[]): void {
    this.splice(0, 0, items);
  }

  /** Replaces the elements from `start` to before `end`, and returns them. */
  splice(start: number, end: number, added: readonly string[] = []): string[] {
    const elements = this.#elements;
    const removed = elements.slice(start, end);
    if (added.length + removed.length > 0) this.account(added, removed);
    // A long spread would overflow the stack.
    if (added.length <= 1024) elements.splice(start, removed.length, ...added);
    else this.#elements = elements.slice(0, start).concat(added, elements.slice(end));
    return removed;
  }
}

function bytesOf(items: readonly string[]): number {
  return items.reduce((sum, item) => sum + itemOverheadBytes + item.length, 0);
}
