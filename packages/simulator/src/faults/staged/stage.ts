import { homeOrders, memberNamed, type View } from '@kv/membership';
import type { StatusResponse } from '@kv/proto';
import type { Update } from '@kv/replication';
import type { Drift, SerialOperation } from '@kv/testing/checkers';

import type { Probes } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import { createClientTransport } from '../../network/client-transport.js';
import type { Operator } from '../../operator/operator.js';
import type { ClientPlan, PlannedFault } from '../../plan/plan.js';
import type { BurstCall } from '../../runner/bursts.js';
import type { RunCheckerName } from '../../runner/run-violation.js';
import { createSimulatedProcess } from '../../world/simulated-process.js';
import { diskFaults } from '../disk-faults.js';
import type { FaultSurroundings, Undo } from '../fault.js';
import type { HeldSteps } from '../step-delays.js';

/** Cuts of staged faults are numbered apart from those of plain ones, whose numbers are their ids. */
const cutsFrom = 1_000_000;
const cutsEach = 100;

const lookEveryMs = 2;

/** The machine of a node or of a client. */
interface Host {
  readonly host: string;
}

/**
 * The tools for one staged fault, or play: several faults in a row, with the traffic that makes them matter.
 *
 * Some rules matter only in a rare sequence, such as a disk that is lost just after a write missed another
 * replica. Faults that are drawn one by one meet that once in thousands of seeds. So the sequence is drawn as
 * a whole, and only its timing and its machines are left to chance.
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

  /** All machines: the fault's target first, and then the others in an order that the fault selects. */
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

  /** The machines that are members in the newest view, in the order of `cast`. */
  get members(): readonly Machine[] {
    return this.cast.filter(({ id, isSpare }) => !isSpare && memberNamed(this.view, id) !== undefined);
  }

  /** The members, beginning with those that are the home of a replica set. The others take no ballots while all is well. */
  get homesFirst(): readonly Machine[] {
    const homes = new Set(homeOrders(this.view).map(([home]) => home));
    return this.members.toSorted((a, b) => Number(homes.has(b.member)) - Number(homes.has(a.member)));
  }

  /** The clients that run the plan's operations. */
  get clients(): readonly SimulatedClient[] {
    return this.#surroundings.clients;
  }

  get operator(): Operator {
    return this.#surroundings.operator;
  }

  get probes(): Probes {
    return this.#surroundings.probes;
  }

  createClient(endpoints: readonly string[], plan?: Partial<ClientPlan>): SimulatedClient {
    return this.#surroundings.createClient(endpoints, plan);
  }

  /** Reports a violation: something that this play demands did not happen. */
  object(checker: RunCheckerName, message: string): void {
    this.#surroundings.evidence.object(checker, undefined, message);
  }

  /** The history of the keys that transactions use. */
  get serial(): readonly SerialOperation[] {
    return this.#surroundings.evidence.serial;
  }

  /** The newest view that any member has adopted. */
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

  /** Interpolates between two bounds by the fault's severity. */
  between(least: number, most: number): number {
    return least + (most - least) * this.#fault.amount;
  }

  sleep(ms: number): Promise<void> {
    return this.#surroundings.world.sleep(ms);
  }

  get nowMs(): number {
    return this.#surroundings.world.nowMs;
  }

  /**
   * Makes clients send their operations quickly for this long.
   * @param at Leaves out the clients that are bound to another node than this one.
   */
  burst(forMs: number, { at, ...call }: Omit<BurstCall, 'node'> & { at?: Machine } = {}): void {
    const node = at === undefined ? undefined : this.machines.indexOf(at);
    this.#surroundings.burst(forMs, { ...call, node });
  }

  /** Resolves with true once the condition holds, or with false when the time is up. */
  async until(isSo: () => boolean, withinMs: number): Promise<boolean> {
    const endMs = this.nowMs + withinMs;
    while (!isSo() && this.nowMs < endMs) await this.sleep(lookEveryMs);
    return isSo();
  }

  /** Cuts all links between the two groups of hosts, in both directions. Other hosts are not affected. */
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

  slow(from: Host, to: Host, byMs: number): Undo {
    const link = this.#surroundings.network.link(from.host, to.host);
    link.slowMs += byMs;
    return this.#lasts(() => {
      link.slowMs = Math.max(0, link.slowMs - byMs);
    });
  }

  /**
   * Breaks the machine's connections with the others, so that it does not wait for answers that were lost.
   */
  reset(machine: Machine, others: readonly Host[]): void {
    for (const other of others) this.#surroundings.network.reset(machine.host, other.host);
  }

  /** Makes the node probe its peers now, as a client does whose operations are late. */
  async probeFrom(machine: Machine): Promise<void> {
    await this.statusOf(machine, { probe: true });
  }

  /** Returns the status that the node tells clients, or undefined if the call fails. */
  async statusOf({ host }: Machine, request = { probe: false }): Promise<StatusResponse | undefined> {
    const ports = { network: this.#surroundings.network, process: createSimulatedProcess('prober') };
    const connection = createClientTransport('prober', ports).connect(host);
    const status = await connection
      .status(request, { signal: new AbortController().signal })
      .catch(() => undefined);
    connection.close();
    return status;
  }

  /** Makes all coordinators stand still for up to this long before such a step of a transaction. */
  delaySteps(kind: Update['kind'], delayMs: number): Undo {
    const { delaysMs } = this.#surroundings.stepDelays;
    delaysMs.set(kind, delayMs);
    return this.#lasts(() => void delaysMs.delete(kind));
  }

  /** Makes all coordinators stand still before such steps, on this key or on any. The play must let them go on. */
  holdSteps(kind: Update['kind'], key?: string): HeldSteps {
    return this.#surroundings.stepDelays.hold(kind, key);
  }

  /** Delays the requests of exports that this member should pause. The play must let them go on. */
  holdPauses({ id }: Machine): HeldSteps {
    return this.#surroundings.stepDelays.hold('pause', id);
  }

  /** Makes such steps of transactions end `unknown` after they have taken effect. */
  loseAnswers(kind: Update['kind']): Undo {
    const { unanswered } = this.#surroundings.stepDelays;
    unanswered.add(kind);
    return this.#lasts(() => void unanswered.delete(kind));
  }

  slowDisk({ disk: { trouble } }: Machine, factor: number): Undo {
    trouble.slowFactor *= factor;
    return this.#lasts(() => {
      trouble.slowFactor = Math.max(1, trouble.slowFactor / factor);
    });
  }

  slowSyncs({ disk: { trouble } }: Machine, byMs: number): Undo {
    trouble.syncDelayMs += byMs;
    return this.#lasts(() => {
      trouble.syncDelayMs -= byMs;
    });
  }

  /** Fills the machine's disk. The node then refuses writes and repairs, but serves reads. */
  fill(machine: Machine): Undo {
    machine.disk.limit(0);
    return this.#lasts(() => machine.disk.limit(Infinity));
  }

  /** Sets the wall clocks of these machines forward, and tells the checkers. */
  setAhead(machines: readonly Machine[], byMs: number): void {
    for (const { clock } of machines) clock.jump(byMs);
    this.#surroundings.evidence.clocksSetAhead(byMs);
  }

  /** Tells the checkers that the clocks of these machines may advance this far before a majority can contradict them. */
  leaveUnchecked(machines: readonly Machine[], forMs: number): void {
    for (const { member, clock } of machines)
      this.#surroundings.evidence.clockUnchecked(member, clock.nowMs() + forMs);
  }

  /** Tells the checkers that the drift of these machines' clocks is over. */
  drifted(machines: readonly Machine[], drift: Pick<Drift, 'beganMs' | 'errorMs'>): void {
    for (const { member } of machines)
      this.#surroundings.evidence.drifts.push({ ...drift, member, endedMs: this.nowMs });
  }

  /** Tells the checkers that no majority of the clocks has agreed from this time until now. */
  disputedSince(beganMs: number): void {
    this.#surroundings.evidence.clockDisputes.push({ beganMs, endedMs: this.nowMs });
  }

  mayLoseData(machine: Machine): boolean {
    return this.#surroundings.mayLoseData(machine);
  }

  /**
   * Restarts a node with data lost. It gets an empty disk, or loses its unsynced data if it answers before
   * syncing. Nothing happens if another node has lost data since the play began, because no guarantee covers both losses.
   */
  async lose(machine: Machine): Promise<void> {
    if (!this.mayLoseData(machine)) return;
    machine.becomesDoubtful();
    machine.holdDown();
    if (machine.syncsFirst) {
      await machine.kill();
      machine.disk.wipe();
    } else await machine.powerLoss({ keptShare: 0 });
    machine.start();
  }

  /** Inflicts a plain fault on the machine's disk, if that is possible now, and ends it at once. */
  async strike(kind: keyof typeof diskFaults, machine: Machine): Promise<void> {
    const fault = { ...this.#fault, target: this.machines.indexOf(machine) };
    const undo = await diskFaults[kind](fault, this.#surroundings);
    await undo?.();
  }

  /** Call this after a power failure of all nodes, if they answer before they sync, so that the checkers allow the loss. */
  allLostPower(): void {
    this.#surroundings.evidence.views.allLostPower();
  }

  async restart(machine: Machine): Promise<void> {
    machine.holdDown();
    await machine.kill();
    machine.start();
  }

  /** Ends all faults of this stage that still last. */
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
