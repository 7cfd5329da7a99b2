import { memberNamed, type View } from '@kv/membership';

import type { Probes } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { Operator } from '../../operator/operator.js';
import type { PlannedFault } from '../../plan/plan.js';
import type { BurstCall } from '../../runner/bursts.js';
import type { RunCheckerName } from '../../runner/run-violation.js';
import type { FaultSurroundings, Undo } from '../fault.js';

/** Cuts of staged faults are numbered apart from those of plain ones, whose numbers are their ids. */
const cutsFrom = 1_000_000;
const cutsEach = 100;

const lookEveryMs = 2;

/** A node's machine or a client's. */
interface Host {
  readonly host: string;
}

/**
 * Where a staged fault plays: several troubles in a row, with the traffic that makes them matter. A rule that only counts
 * when a disk is lost just after a write had missed another replica is met once in thousands of seeds by troubles that are
 * drawn one by one; so such a sequence is drawn as a whole, and left to chance in its times and its cast.
 */
export class Stage {
  readonly #fault: PlannedFault;
  readonly #surroundings: FaultSurroundings;
  readonly #lasting = new Set<Undo>();
  #cuts = 0;

  constructor(fault: PlannedFault, surroundings: FaultSurroundings) {
    this.#fault = fault;
    this.#surroundings = surroundings;
  }

  /** All machines, the target first, the others in an order of the fault's own. */
  get cast(): readonly Machine[] {
    const { machines } = this.#surroundings;
    const target = this.#fault.target % machines.length;
    const first = machines[target]!;
    const others = [...machines.slice(target + 1), ...machines.slice(0, target)];
    const turn = this.#fault.other % others.length;
    return [first, ...others.slice(turn), ...others.slice(0, turn)];
  }

  get machines(): readonly Machine[] {
    return this.#surroundings.machines;
  }

  /** Those of the cast that the newest view names. */
  get members(): readonly Machine[] {
    return this.cast.filter(({ id, isSpare }) => !isSpare && memberNamed(this.view, id) !== undefined);
  }

  get operator(): Operator {
    return this.#surroundings.operator;
  }

  get probes(): Probes {
    return this.#surroundings.probes;
  }

  createClient(endpoints: readonly string[]): SimulatedClient {
    return this.#surroundings.createClient(endpoints);
  }

  /** What had to come of this play did not. */
  object(checker: RunCheckerName, message: string): void {
    this.#surroundings.evidence.object(checker, undefined, message);
  }

  /** The newest that any member has adopted. */
  get view(): View {
    return this.#surroundings.evidence.views.newest!;
  }

  /** Replication factors that the cluster may be given. */
  get factors(): readonly number[] {
    return this.#surroundings.hasSingleCopies ? [1, 2, 3] : [3, 4, 5];
  }

  pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : this.#surroundings.random.pick(items);
  }

  chance(probability: number): boolean {
    return this.#surroundings.random.float() < probability;
  }

  /** Between two bounds, as badly as the fault is. */
  between(least: number, most: number): number {
    return least + (most - least) * this.#fault.amount;
  }

  sleep(ms: number): Promise<void> {
    return this.#surroundings.world.sleep(ms);
  }

  get nowMs(): number {
    return this.#surroundings.world.nowMs;
  }

  /** Clients hurry for so long. @param at only those of this node */
  burst(forMs: number, { at, ...call }: Omit<BurstCall, 'node'> & { at?: Machine } = {}): void {
    const node = at === undefined ? undefined : this.machines.indexOf(at);
    this.#surroundings.burst(forMs, { ...call, node });
  }

  /** Resolves once it is so, or with false when the time is over. */
  async until(isSo: () => boolean, withinMs: number): Promise<boolean> {
    const endMs = this.nowMs + withinMs;
    while (!isSo() && this.nowMs < endMs) await this.sleep(lookEveryMs);
    return isSo();
  }

  /** No node of the first group hears one of the second, nor the other way round. Only the hosts that are named are hit. */
  cut(first: readonly Host[], second: readonly Host[]): Undo {
    const undos = [this.cutOneWay(first, second), this.cutOneWay(second, first)];
    return async () => {
      for (const undo of undos) await undo();
    };
  }

  cutOneWay(senders: readonly Host[], receivers: readonly Host[]): Undo {
    const { network } = this.#surroundings;
    this.#cuts += 1;
    const cut = cutsFrom + this.#fault.id * cutsEach + this.#cuts;
    const links = senders.flatMap((from) => receivers.map((to) => network.link(from.host, to.host)));
    for (const link of links) link.cuts.add(cut);
    return this.#lasts(() => {
      for (const link of links) network.mend(link, cut);
    });
  }

  slow(from: Machine, to: Machine, byMs: number): Undo {
    const link = this.#surroundings.network.link(from.host, to.host);
    link.slowMs += byMs;
    return this.#lasts(() => {
      link.slowMs = Math.max(0, link.slowMs - byMs);
    });
  }

  /** Its connections with these break, so it does not wait for answers that were lost. */
  reset(machine: Machine, others: readonly Machine[]): void {
    for (const other of others) this.#surroundings.network.reset(machine.host, other.host);
  }

  slowDisk({ disk: { trouble } }: Machine, factor: number): Undo {
    trouble.slowFactor *= factor;
    return this.#lasts(() => {
      trouble.slowFactor = Math.max(1, trouble.slowFactor / factor);
    });
  }

  /** Its disk takes no more: it refuses writes and repairs, and serves reads. */
  fill(machine: Machine): Undo {
    machine.disk.limit(0);
    return this.#lasts(() => machine.disk.limit(Infinity));
  }

  /** Their clocks are ahead of true time, and of the others', by so much more. */
  setAhead(machines: readonly Machine[], byMs: number): void {
    for (const { clock } of machines) clock.jump(byMs);
    this.#surroundings.evidence.clocksSetAhead(byMs);
  }

  mayLoseData(machine: Machine): boolean {
    return this.#surroundings.mayLoseData(machine);
  }

  /** It comes back at once, with an empty disk; or without what it had not synced, where answers do not wait for that. */
  async lose(machine: Machine): Promise<void> {
    machine.becomesDoubtful();
    machine.holdDown();
    if (machine.syncsFirst) {
      await machine.kill();
      machine.disk.wipe();
    } else await machine.powerLoss({ keptShare: 0 });
    machine.start();
  }

  /** After `Machine.loseDisk`: tells the checkers, which allow what the guarantees do not cover then. */
  disksLost(): void {
    this.#surroundings.evidence.views.disksLost();
  }

  async restart(machine: Machine): Promise<void> {
    machine.holdDown();
    await machine.kill();
    machine.start();
  }

  /** Undoes what still lasts. */
  readonly end: Undo = async () => {
    for (const undo of [...this.#lasting]) await undo();
  };

  #lasts(act: () => void): Undo {
    const undo: Undo = () => {
      if (this.#lasting.delete(undo)) act();
    };
    this.#lasting.add(undo);
    return undo;
  }
}
