import { compareVersions, type Version } from '@kv/hlc';
import { ownerLists, type View } from '@kv/membership';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { Machine } from '../machines/machine.js';
import type { PurgeWatch, WatchPorts } from './purge-watch.js';

/** Judges changes of members from above: the views that members adopt, and what the owners of the newest one have on their disks. */
export class ViewWatch {
  /** Changes that moved partitions, and came to their end. */
  changes = 0;
  /** That any member has adopted. */
  newest: View | undefined;
  /** Of any view so far. */
  copiesLeast = Infinity;
  readonly #ports: WatchPorts;
  readonly #purges: PurgeWatch;
  readonly #texts = new Map<number, string>();
  /** By member number. */
  readonly #epochs = new Map<number, number>();
  readonly #numbersGone = new Set<number>();
  /** By key: the newest that a quorum acknowledged. */
  readonly #acknowledged = new Map<string, Version>();

  constructor(ports: WatchPorts, purges: PurgeWatch) {
    this.#ports = ports;
    this.#purges = purges;
  }

  adopted({ id, member, everLostData }: Machine, view: View): void {
    const { epoch, members, layout, next } = view;
    const text = JSON.stringify([members.map((each) => [each.id, each.number]), layout.owners, next?.owners]);
    if ((this.#texts.get(epoch) ?? text) !== text) this.#object(`epoch ${epoch} has two views`);
    this.#texts.set(epoch, text);
    if (!everLostData && epoch < (this.#epochs.get(member) ?? 0))
      this.#object(`${id} is back in epoch ${epoch}`);
    this.#epochs.set(member, epoch);
    if (epoch > (this.newest?.epoch ?? 0)) this.#advance(view);
  }

  acknowledged(key: string, version: Version): void {
    const before = this.#acknowledged.get(key);
    if (before === undefined || compareVersions(version, before) > 0) this.#acknowledged.set(key, version);
    if (this.changes > 0) this.#judgeHolders(key, version);
  }

  #advance(view: View): void {
    const before = this.newest ?? view;
    this.newest = view;
    this.copiesLeast = Math.min(this.copiesLeast, view.layout.copies);
    const numbers = view.members.map(({ number }) => number);
    if (numbers.some((number) => this.#numbersGone.has(number))) this.#object('a number is given twice');
    for (const { number } of before.members) if (!numbers.includes(number)) this.#numbersGone.add(number);
    if (before.next !== undefined && view.next !== undefined) this.#object('a change begins within another');
    if (view.layout.owners.join() === before.layout.owners.join()) return;
    this.changes += 1;
    for (const [key, version] of this.#acknowledged) this.#judgeHolders(key, version);
  }

  /** Every read quorum of the owners meets one that holds it, or one that abstains. */
  #judgeHolders(key: string, version: Version): void {
    if (this.#purges.isGone(key, version)) return;
    const lists = ownerLists(this.newest!.layout);
    const partition = partitionOfHash(hashKey(Buffer.from(key, 'latin1')), lists.length);
    const owners = lists[partition]!;
    const lacking = this.#ports.machines.filter(
      (machine) =>
        owners.includes(machine.member) &&
        !machine.isDoubtfulIn(partition) &&
        !machine.disk.durable.holds(key, version, { isDoubtful: false }),
    );
    if (2 * lacking.length <= owners.length) return;
    this.#ports.object(
      'transfer',
      key,
      `a majority of its owners lacks an acknowledged write: ${lacking.map(({ id }) => id).join(', ')}`,
    );
  }

  #object(message: string): void {
    this.#ports.object('views', undefined, message);
  }
}
