/**
 * Rules *Fast path* and *Write recovery*: one race for each of their clauses. In each, a client holds a reserved version, and proposes it
 * for a put. Either another put has overtaken that version, or the answer is lost while some owners have stored it.
 */
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { threeOwnersOf } from './ballot-races.js';
import { noticeLoss } from './repeated-losses.js';
import type { Stage } from './stage.js';

/** A message that is delayed by this much arrives after the moment that decides a race. */
const missedMs = 700;

/** A request and all that it causes have arrived after this time. */
const settledMs = 8;

/** A client keeps a reserved version for a second. */
const oldVersionMs = 950;

/** Nodes that were killed serve again after this time. */
const restartMs = 2_000;

const plays = [
  overtakeAtCoordinator,
  overtakeAtOthers,
  overtakeBesideSuspect,
  overtakeUnheard,
  overtakeBeforeRestart,
  loseOwnersAnswers,
  overwriteUnheard,
  overwriteBeforeRestart,
  buildOnOneCopy,
  writeBackBeforeDenial,
  writeBackAfterDenial,
  writeBackAfterRestart,
  expireFromOldVersion,
  replaceExpired,
];

export async function raceProposals(stage: Stage): Promise<Undo> {
  for (const play of plays) {
    const key = `${play === buildOnOneCopy ? 'mixed' : 'proposal'}-${Math.round(stage.nowMs)}`;
    const owners = threeOwnersOf(stage, key);
    if (owners === undefined) continue;
    const race = new Race(stage, key, owners);
    await race.begin();
    await play(race, stage);
    await race.end();
  }
  return stage.end;
}

/** The second owner lacks the newer put, so only the coordinator's own copy speaks against the version. */
async function overtakeAtCoordinator(race: Race): Promise<void> {
  await race.overwrite({ missedBy: race.second });
  await race.propose();
}

/** The coordinator lacks the newer put, so only the other owners speak against the version. */
async function overtakeAtOthers(race: Race): Promise<void> {
  await race.overwrite({ missedBy: race.home });
  await race.propose();
}

/** The coordinator lacks the newer put. The second owner has just lost it, and cannot be rebuilt yet. */
async function overtakeBesideSuspect(race: Race, stage: Stage): Promise<void> {
  const { home, second, third } = race;
  if (!stage.mayLoseData(second)) return;
  await race.overwrite({ missedBy: home });
  stage.slow(third, second, missedMs);
  noticeLoss(second);
  await stage.sleep(30);
  await stage.probeFrom(second);
  await stage.sleep(30);
  await race.propose();
}

/** The client does not learn that its version was declined, so a recovery has to find that out. */
async function overtakeUnheard(race: Race): Promise<void> {
  await race.overwrite();
  await race.proposeUnheard({ repeatsInMs: 100 });
}

/** After a restart no owner can deny the version, and its trace ends at the mark of the put that has overtaken it. */
async function overtakeBeforeRestart(race: Race): Promise<void> {
  await race.overwrite();
  await race.proposeUnheard({ repeatsInMs: restartMs }, () => race.restart(race.owners));
}

/** Both other owners store the version, and the coordinator's connections break before their answers arrive. */
async function loseOwnersAnswers(race: Race, stage: Stage): Promise<void> {
  const { home, second, third } = race;
  const hasten = race.slowTo(home, missedMs);
  const put = race.propose();
  await stage.sleep(settledMs);
  await hasten();
  stage.reset(home, [second, third]);
  await put;
}

/** The put is read and overwritten before its client repeats it. */
async function overwriteUnheard(race: Race): Promise<void> {
  await race.proposeUnheard({ repeatsInMs: 300 }, () => race.readAndOverwrite());
}

/** The put is read and overwritten, and all owners forget that they have seen it. */
async function overwriteBeforeRestart(race: Race): Promise<void> {
  await race.proposeUnheard({ repeatsInMs: restartMs }, async () => {
    await race.readAndOverwrite();
    await race.restart(race.owners);
  });
}

/** An update builds on the only copy of the put. The other two owners have never seen that version, but one has promised above it. */
async function buildOnOneCopy(race: Race, stage: Stage): Promise<void> {
  const { home, second, third } = race;
  await race.proposeUnheard({ repeatsInMs: 300, storedBy: second }, async () => {
    const hasten = stage.slow(home, third, missedMs);
    await race.run(home, { kind: 'touch', ttlMs: 60_000 });
    await race.run(home, { kind: 'get' });
    await hasten();
    await race.overwrite();
    second.pause(missedMs);
  });
}

/** A read returns the only copy of the put, although its write-back has met a newer record. */
async function writeBackBeforeDenial(race: Race): Promise<void> {
  await race.proposeBesideRead({ readsForMs: 200, repeatsInMs: 400 });
}

/** The version is found void while a read of its only copy is under way. */
async function writeBackAfterDenial(race: Race): Promise<void> {
  await race.proposeBesideRead({ readsForMs: 800, repeatsInMs: 200 });
}

/** The version is found void, and the owner that gets the write-back restarts before it arrives. */
async function writeBackAfterRestart(race: Race, stage: Stage): Promise<void> {
  const restarted = stage.sleep(600).then(() => race.restart([race.home]));
  await race.proposeBesideRead({ readsForMs: 600 + restartMs, repeatsInMs: 200 });
  await restarted;
}

/** The entry must live from its put on, and not from its version. */
async function expireFromOldVersion(race: Race, stage: Stage): Promise<void> {
  const ttlMs = 1_200;
  await stage.sleep(oldVersionMs);
  await race.propose({ ttlMs });
  await stage.sleep(ttlMs - oldVersionMs + 50);
  await race.run(race.home, { kind: 'get' });
}

/** The previous value was alive when the version was reserved, and has long expired when the put begins. */
async function replaceExpired(race: Race, stage: Stage): Promise<void> {
  await race.run(race.home, { kind: 'put', ttlMs: 40 });
  await race.reserve();
  await stage.sleep(oldVersionMs);
  await race.propose();
}

type Move = Omit<Probe, 'key'>;

/** One key, with its clients. Its operations are part of the history, and may fail. */
class Race {
  readonly owners: readonly Machine[];
  /** This owner coordinates the proposal. */
  readonly home: Machine;
  readonly second: Machine;
  readonly third: Machine;
  readonly #stage: Stage;
  readonly #key: string;
  readonly #proposer: SimulatedClient;
  /** Each of these clients knows only one owner, and so proposes nothing. */
  readonly #boundClients: ReadonlyMap<Machine, SimulatedClient>;

  constructor(stage: Stage, key: string, owners: readonly [Machine, Machine, Machine]) {
    this.owners = owners;
    [this.home, this.second, this.third] = owners;
    this.#stage = stage;
    this.#key = key;
    const hosts = owners.map(({ host }) => host);
    this.#proposer = stage.createClient(hosts, { isCoordinating: false });
    this.#boundClients = new Map(
      owners.map((owner) => [owner, stage.createClient([owner.host], { isCoordinating: false })]),
    );
  }

  /** Connects all clients, and leaves the proposer with a fresh version. */
  async begin(): Promise<void> {
    for (const owner of this.owners) await this.run(owner, { kind: 'put' });
    // The first get connects the client, and the second makes it fetch the ring.
    for (let gets = 0; gets < 2; gets += 1) await this.#runBy(this.#proposer, { kind: 'get' });
    await this.#stage.sleep(missedMs);
    await this.reserve();
  }

  /** The answer to a put brings a version for the next one. */
  async reserve(): Promise<void> {
    await this.#stage.probes.run(
      [{ kind: 'put', key: 'reserving', level: 'linearizable' }],
      [this.#proposer],
    );
    // A read at ALL gives the home's time to every owner, so that each later version lies above the reserved one.
    await this.run(this.home, { kind: 'get', level: 'all' });
  }

  propose({ ttlMs = 0 } = {}): Promise<void> {
    return this.#runBy(this.#proposer, { kind: 'put', ttlMs, wantPrevious: true, timeoutMs: 15_000 });
  }

  /**
   * Proposes the version, loses the answer, and freezes the client until it is to repeat its put.
   *
   * @param storedBy is the only owner that gets the record. Its answer is lost too.
   */
  async proposeUnheard(
    { repeatsInMs, storedBy }: { readonly repeatsInMs: number; readonly storedBy?: Machine },
    meanwhile?: () => Promise<void>,
  ): Promise<void> {
    const { home, second, third } = this;
    const stage = this.#stage;
    const undos = [stage.slow(home, this.#proposer, missedMs)];
    if (storedBy !== undefined)
      undos.push(stage.slow(storedBy, home, missedMs), stage.slow(home, third, 10 * missedMs));
    const put = this.propose();
    await stage.sleep(settledMs);
    for (const undo of undos) await undo();
    this.#proposer.process.pausedUntilMs = stage.nowMs + repeatsInMs;
    stage.reset(home, [this.#proposer]);
    await stage.sleep(settledMs);
    if (storedBy !== undefined) stage.reset(home, [second, third]);
    await stage.sleep(settledMs);
    await meanwhile?.();
    await put;
  }

  /**
   * Only the second owner stores the version, and a read there waits for its slow disk. The home has answered that read with an older
   * record, and gets a newer one before the write-back comes. The recovery hears the second owner too late.
   */
  async proposeBesideRead({ readsForMs, repeatsInMs }: Record<'readsForMs' | 'repeatsInMs', number>) {
    const { home, second, third } = this;
    const stage = this.#stage;
    second.disk.trouble.stalledSyncsUntilMs = stage.nowMs + readsForMs;
    stage.cut([this.#proposer], [second]);
    await this.proposeUnheard({ repeatsInMs, storedBy: second }, async () => {
      stage.slow(third, second, 2 * readsForMs);
      const read = this.run(second, { kind: 'get' });
      await stage.sleep(settledMs);
      // A client that is awake would find the node sick, and take its read back.
      this.#boundClients.get(second)!.process.pausedUntilMs = stage.nowMs + readsForMs;
      await this.overwrite({ missedBy: second, via: home });
      const hasten = this.slowTo(second, missedMs);
      await stage.sleep(repeatsInMs + 100);
      await hasten();
      await read;
    });
  }

  /** Puts the key above the reserved version. */
  async overwrite({ missedBy, via }: { readonly missedBy?: Machine; readonly via?: Machine } = {}) {
    const coordinator = via ?? (missedBy === this.home ? this.third : this.home);
    const hasten = missedBy && this.slowTo(missedBy, missedMs);
    await this.run(coordinator, { kind: 'put' });
    // The owners that the acknowledgement did not need get the record a little later.
    await this.#stage.sleep(30);
    await hasten?.();
  }

  async readAndOverwrite(): Promise<void> {
    await this.run(this.home, { kind: 'get' });
    await this.overwrite();
    await this.run(this.home, { kind: 'get' });
  }

  async restart(machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) await this.#stage.restart(machine);
  }

  /** Delays what the other owners send to this one. */
  slowTo(owner: Machine, byMs: number): Undo {
    const others = this.owners.filter((other) => other !== owner);
    const undos = others.map((other) => this.#stage.slow(other, owner, byMs));
    return async () => {
      for (const undo of undos) await undo();
    };
  }

  run(coordinator: Machine, move: Move): Promise<void> {
    return this.#runBy(this.#boundClients.get(coordinator)!, move);
  }

  async end(): Promise<void> {
    const stage = this.#stage;
    await stage.end();
    await this.run(this.home, { kind: 'get' });
    for (const client of [this.#proposer, ...this.#boundClients.values()]) await client.close();
    await stage.sleep(2 * missedMs);
    await stage.until(
      () => stage.members.every(({ isDoubtful, isServing }) => isServing && !isDoubtful),
      5_000,
    );
  }

  async #runBy(client: SimulatedClient, move: Move): Promise<void> {
    await this.#stage.probes.run([{ level: 'linearizable', ...move, key: this.#key }], [client]);
  }
}
