/**
 * Rule *Two-owner tickets*: a client asks two owners for a ticket.
 * In most races a write has just been acknowledged without one or both of them, and its version lies ahead of all clocks.
 * Otherwise an owner's clock alone would put the ticket above it, and hide any mistake.
 */
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { Undo } from '../fault.js';
import { threeOwnersOf } from './ballot-races.js';
import { noticeLoss } from './repeated-losses.js';
import type { Stage } from './stage.js';
import { insist } from './upkeep.js';

/** A delay of this length outlasts the lead of a version. */
const missedMs = 700;

/** After this long without operations, a client checks its nodes before it asks two of them. */
const idleMs = 2_100;

/** A client renews a ticket of this age, unless an owner may have stored it (rule *Tickets*). */
const oldTicketMs = 5_500;
const patientPut = { kind: 'put', level: 'linearizable', timeoutMs: 15_000 } as const;

export async function raceTickets(stage: Stage): Promise<Undo> {
  const ofTwoOwners = [askOneBehind, askOneTwice, askSuspect, storeAtOne, compete, askMinority];
  for (const play of [...ofTwoOwners, ageStored, ageRefused]) {
    await setFactor(stage, 3);
    const key = `ticket-${Math.round(stage.nowMs)}`;
    const owners = threeOwnersOf(stage, key);
    if (owners === undefined) continue;
    const race = new Race(stage, key, owners);
    await play(race, stage);
    await race.end();
  }
  return stage.end;
}

/** Each of the two owners in turn lacks the write, so the ticket of neither is good by itself. */
async function askOneBehind(race: Race, stage: Stage): Promise<void> {
  const client = await race.connect();
  for (const behind of race.asked) {
    const arrives = await race.putAhead([behind]);
    await race.putWithTicket(client);
    await arrives();
    await stage.sleep(missedMs);
  }
}

/** Both addresses lead to the owner that lacks the write. */
async function askOneTwice(race: Race): Promise<void> {
  const [behind] = race.asked;
  const client = await race.connect(behind);
  await race.putAhead([behind]);
  await race.putWithTicket(client);
}

/** One owner lacks the write. The other has just lost it, and cannot be rebuilt yet. */
async function askSuspect(race: Race, stage: Stage): Promise<void> {
  const [behind, loser] = race.asked;
  if (!stage.mayLoseData(loser)) return;
  const client = await race.connect();
  await race.putAhead([behind]);
  stage.slow(race.holder, loser, missedMs);
  // A restart, or a wait for the probe that admits the new incarnation, would outlast the lead of the version.
  noticeLoss(loser);
  await stage.sleep(30);
  await stage.probeFrom(loser);
  await stage.sleep(100);
  await race.putWithTicket(client);
}

/** One owner stores the write, and the disk of the other is too slow, so a node has to finish the write. */
async function storeAtOne(race: Race, stage: Stage): Promise<void> {
  const client = await race.connect();
  // After this put both owners have a durable ceiling, so the next tickets need no sync.
  await race.putWithTicket(client);
  stage.slowSyncs(race.asked[0], 200);
  await race.putWithTicket(client);
}

/** Two clients put the key at once while a third reads it, so that owners often hold a version above a ticket. */
async function compete(race: Race): Promise<void> {
  const [reader, ...writers] = [await race.connect(), await race.connect(), await race.connect()];
  for (let round = 0; round < 60; round += 1)
    await Promise.all([
      race.run(reader, { kind: 'get' }),
      ...writers.map((each) => race.putWithTicket(each)),
    ]);
}

/** The replication factor has risen to five without the client's knowledge, and the three other owners have the write. */
async function askMinority(race: Race, stage: Stage): Promise<void> {
  const client = await race.connect();
  await setFactor(stage, 5);
  await stage.sleep(idleMs);
  await race.run(client, { kind: 'get' });
  await race.putAhead(race.asked);
  await race.putWithTicket(client);
}

/** A put is stored, read and overwritten while its client is cut off. The client then repeats it with a ticket that has grown old. */
async function ageStored(race: Race, stage: Stage): Promise<void> {
  const client = await race.connectToHolder();
  const other = await race.connect();
  // After this put the holder has a durable ceiling, so the slow disks delay only the second round of the next.
  await race.putWithTicket(client);
  for (const owner of [race.holder, ...race.asked]) stage.slowSyncs(owner, 40);
  const put = race.run(client, patientPut);
  await stage.sleep(20);
  const mend = stage.cut([client], [race.holder]);
  stage.reset(race.holder, [client]);
  await stage.sleep(oldTicketMs);
  await race.run(other, { kind: 'get' });
  await race.putWithTicket(other);
  await race.run(other, { kind: 'get' });
  await mend();
  await put;
}

/** While a ticket travels to its client, the node is cut off from its peers. It then refuses the put until the ticket has grown old. */
async function ageRefused(race: Race, stage: Stage): Promise<void> {
  const client = await race.connectToHolder();
  const other = await race.connect();
  const hasten = stage.slow(race.holder, client, oldTicketMs / 2);
  const put = race.run(client, patientPut);
  await stage.sleep(20);
  await hasten();
  const peers = stage.machines.filter((machine) => machine !== race.holder);
  const mend = stage.cut([race.holder], peers);
  await stage.sleep(oldTicketMs);
  await race.putWithTicket(other);
  await mend();
  await put;
}

function setFactor(stage: Stage, replicationFactor: number): Promise<boolean> {
  const isSet = (): boolean =>
    stage.view.next === undefined && stage.view.layout.copies === replicationFactor;
  return isSet() ? Promise.resolve(true) : insist(stage, { replicationFactor }, isSet);
}

/** One key, with its clients. Its operations are part of the history, and may fail. */
class Race {
  /** This owner coordinates the earlier write, and so always has it. */
  readonly holder: Machine;
  /** These owners are asked for tickets. */
  readonly asked: readonly [Machine, Machine];
  readonly #stage: Stage;
  readonly #key: string;
  readonly #writer: SimulatedClient;
  readonly #clients: SimulatedClient[];

  constructor(stage: Stage, key: string, [holder, ...asked]: readonly [Machine, Machine, Machine]) {
    this.holder = holder;
    this.asked = asked;
    this.#stage = stage;
    this.#key = key;
    this.#writer = stage.createClient([holder.host]);
    this.#clients = [this.#writer];
  }

  /** Returns a client that knows the ring, and cannot reach `holder`. */
  async connect(misledTo?: Machine): Promise<SimulatedClient> {
    const hosts = this.asked.map(({ host }) => host);
    const client = this.#stage.createClient(hosts, { isCoordinating: true, misledTo: misledTo?.host });
    this.#clients.push(client);
    this.#stage.cut([client], [this.holder]);
    // The first get connects the client, and the second makes it fetch the ring.
    for (let gets = 0; gets < 2; gets += 1) await this.run(client, { kind: 'get' });
    await this.#stage.sleep(20);
    return client;
  }

  /** Returns a client that reaches only `holder`, which coordinates all its operations. */
  async connectToHolder(): Promise<SimulatedClient> {
    const client = this.#stage.createClient([this.holder.host], { isCoordinating: false });
    this.#clients.push(client);
    const others = this.#stage.machines.filter((machine) => machine !== this.holder);
    this.#stage.cut([client], others);
    await this.run(client, { kind: 'get' });
    return client;
  }

  /**
   * Makes a put that these owners miss until the returned function is called. It follows a put that was given up, and so lies above the
   * upper bound of that one (rule *Bounds*).
   */
  async putAhead(behind: readonly Machine[]): Promise<Undo> {
    await this.run(this.#writer, { kind: 'get' });
    const undos = behind.map((owner) => this.#stage.slow(this.holder, owner, missedMs));
    await this.run(this.#writer, { kind: 'put', abandonMs: 0.1 });
    await this.run(this.#writer, { kind: 'put' });
    return async () => {
      for (const undo of undos) await undo();
    };
  }

  async putWithTicket(client: SimulatedClient): Promise<void> {
    await this.run(client, { kind: 'put', level: 'linearizable' });
  }

  async run(client: SimulatedClient, probe: Omit<Probe, 'key'>): Promise<void> {
    await this.#stage.probes.run([{ level: 'quorum', ...probe, key: this.#key }], [client]);
  }

  async end(): Promise<void> {
    await this.#stage.end();
    await this.run(this.#writer, { kind: 'get' });
    for (const client of this.#clients) await client.close();
    await this.#stage.sleep(missedMs);
    await this.#stage.until(() => this.#stage.members.every(({ isDoubtful }) => !isDoubtful), 5_000);
  }
}
