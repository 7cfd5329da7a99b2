import { timeoutMsDefault } from '../plan/draw-operations.js';
import type { PlannedOperation } from '../plan/plan.js';
import type { Profile } from '../plan/profile.js';
import type { World } from '../world/world.js';
import type { Failure, SimulatedClient } from './simulated-client.js';

export type Probe = Pick<PlannedOperation, 'kind' | 'key'> &
  Partial<
    Pick<
      PlannedOperation,
      | 'level'
      | 'valueBytes'
      | 'ttlMs'
      | 'timeoutMs'
      | 'abandonMs'
      | 'hold'
      | 'commit'
      | 'wantPrevious'
      | 'readKeys'
      | 'padding'
    >
  >;

/** A put's id makes its value unique, so probes start above the ids of any plan. */
const firstId = 1_000_000;

/** Operations that no plan has drawn: a staged fault or the operator needs them. They are part of the history like all others. */
export class Probes {
  readonly #clients: readonly SimulatedClient[];
  readonly #world: World;
  readonly #level: PlannedOperation['level'];
  #id = firstId;

  constructor(clients: readonly SimulatedClient[], world: World, profile: Profile) {
    this.#clients = clients;
    this.#world = world;
    // The scripts of the other profiles count on the single round of QUORUM.
    this.#level = profile.isAvailable === true && profile.linearizableShare !== 0 ? 'linearizable' : 'quorum';
  }

  /** A plan without clients runs a user's scenario, which must find no keys but its own. */
  get areOff(): boolean {
    return this.#clients.length === 0;
  }

  /** Runs the probes concurrently, spread over the clients, with default settings. Returns the failures. */
  async run(probes: readonly Probe[], clients = this.#clients): Promise<Failure[]> {
    if (this.areOff) return this.#world.sleep(1).then(() => []);
    const failures = await Promise.all(
      probes.map((probe, index) => clients[index % clients.length]!.run(this.#operationOf(probe))),
    );
    return failures.filter((failure) => failure !== undefined);
  }

  /** Runs puts through `putMany`, or deletes through `deleteMany`. Returns the failures. */
  runAsOneCall(probes: readonly Probe[], client: SimulatedClient): Promise<Failure[]> {
    if (this.areOff) return this.run(probes);
    return client.runAsOneCall(probes.map((probe) => this.#operationOf(probe)));
  }

  #operationOf(probe: Probe): PlannedOperation {
    this.#id += 1;
    return {
      id: this.#id,
      client: 0,
      sequence: 0,
      level: probe.kind === 'scan' ? 'quorum' : this.#level,
      ttlMs: 0,
      valueBytes: 10,
      thinkMs: 0,
      timeoutMs: timeoutMsDefault,
      abandonMs: 0,
      wantPrevious: false,
      ...probe,
    };
  }
}
