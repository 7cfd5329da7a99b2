import { compareVersions, type Version } from '@kv/hlc';
import { ownerLists, type View } from '@kv/membership';

import type { Machine } from '../machines/machine.js';
import type { AllowedLoss, Announcement, LossMonitor } from './loss-monitor.js';
import { partitionOf } from './partition-of.js';
import type { PurgeMonitor } from './purge-monitor.js';
import type { MonitorPorts } from './monitor-ports.js';

/**
 * Judges changes of members by the views that members adopt, and by what the newest view's owners have on
 * disk.
 */
export class ViewMonitor {
  /** The number of completed changes that moved partitions. */
  changes = 0;
  /** The newest view that any member has adopted. */
  newest: View | undefined;
  /** The lowest replication factor of any view so far. */
  copiesLeast = Infinity;
  readonly #ports: MonitorPorts;
  readonly #purges: PurgeMonitor;
  readonly #losses: LossMonitor;
  readonly #texts = new Map<number, string>();
  /** The view that each member adopted last, by member number. */
  readonly #views = new Map<number, View>();
  readonly #numbersGone = new Set<number>();
  /** The newest version of each key that a quorum acknowledged. */
  readonly #acknowledged = new Map<string, Version>();

  constructor(
    ports: MonitorPorts,
    { purges, losses }: { readonly purges: PurgeMonitor; readonly losses: LossMonitor },
  ) {
    this.#losses = losses;
    this.#ports = ports;
    this.#purges = purges;
  }

  adopted({ id, member, everLostData }: Machine, view: View): void {
    const { epoch, members, layout, next } = view;
    const text = JSON.stringify([members.map((each) => [each.id, each.number]), layout.owners, next?.owners]);
    if ((this.#texts.get(epoch) ?? text) !== text) {
      // If all members that knew a decision have lost their disks and gone back, nobody can learn of it any more.
      const isLost = this.#views.values().every((each) => each.epoch < epoch);
      if (isLost) this.newest = view;
      else this.#object(`epoch ${epoch} has two views`);
    }
    this.#texts.set(epoch, text);
    if (!everLostData && epoch < (this.#views.get(member)?.epoch ?? 0))
      this.#object(`${id} is back in epoch ${epoch}`);
    if (epoch > (this.newest?.epoch ?? 0)) this.#advance(view);
    this.#views.set(member, view);
  }

  acknowledged(key: string, version: Version): void {
    const before = this.#acknowledged.get(key);
    if (before === undefined || compareVersions(version, before) > 0) this.#acknowledged.set(key, version);
    if (this.changes > 0) this.#judgeHolders(key, version, 'transfer');
  }

  /** Has the plan of a recovery judged at once, because the survivors may roll a change back before the operator confirms it. */
  recoveryAnnounced(announcement: Announcement): void {
    const [known] = this.#ports.machines
      .filter(({ isGone, isSpare }) => !isGone && !isSpare)
      .flatMap(({ member }) => this.#views.get(member) ?? [])
      .sort((a, b) => b.epoch - a.epoch);
    this.#losses.announced(announcement, known ?? this.newest!);
  }

  /** Notes a power failure of all nodes, which answer before they sync. */
  allLostPower(): void {
    this.#forget(this.#losses.allLostPower(this.newest!));
  }

  #advance(view: View): void {
    const before = this.newest ?? view;
    this.newest = view;
    this.copiesLeast = Math.min(this.copiesLeast, (view.isRecovery ? view.next! : view.layout).copies);
    if (view.isRecovery) this.#forget(this.#losses.recovers(before));
    const numbers = view.members.map(({ number }) => number);
    if (numbers.some((number) => this.#numbersGone.has(number))) this.#object('a number is given twice');
    for (const { number } of before.members) if (!numbers.includes(number)) this.#numbersGone.add(number);
    if (before.next !== undefined && view.next !== undefined && !view.isRecovery)
      this.#object('a change begins within another');
    if (view.layout.owners.join() === before.layout.owners.join()) return;
    this.changes += 1;
    const checker = before.isRecovery || view.isRecovery ? 'way-out' : 'transfer';
    for (const [key, version] of this.#acknowledged) this.#judgeHolders(key, version, checker);
  }

  /** Stops demanding the writes that a loss covers, except those that a surviving owner holds. */
  #forget(loss: AllowedLoss): void {
    for (const [key, version] of this.#acknowledged) {
      const holds = ({ disk }: Machine): boolean => disk.durable.holds(key, version, { isDoubtful: false });
      if (loss.includes(key) && !loss.survivorsOf(key).some(holds)) this.#acknowledged.delete(key);
    }
  }

  /** Checks that every read quorum includes an owner that holds the version, or one that abstains. */
  #judgeHolders(key: string, version: Version, checker: 'transfer' | 'way-out'): void {
    if (this.#purges.isGone(key, version)) return;
    const lists = ownerLists(this.newest!.layout);
    const partition = partitionOf(key, lists.length);
    const owners = lists[partition]!;
    const lacking = this.#ports.machines.filter(
      (machine) =>
        owners.includes(machine.member) &&
        !machine.isDoubtfulIn(partition) &&
        !machine.disk.durable.holds(key, version, { isDoubtful: false }),
    );
    if (owners.length > 0 && 2 * lacking.length <= owners.length) return;
    this.#ports.object(
      checker,
      key,
      `a majority of its owners lacks an acknowledged write: ${lacking.map(({ id }) => id).join(', ')}`,
    );
  }

  #object(message: string): void {
    this.#ports.object('views', undefined, message);
  }
}
