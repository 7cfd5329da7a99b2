/**
 * Runs `kv backup` against a simulated cluster. Each day that is simulated has one minute with a fault, and then all clocks skip some days.
 * A writer counts up one key, whose value tells from when a restored state is.
 */
import assert from 'node:assert';

import { createSeededRandom } from '@kv/testing';

import { backUp } from '../../../../apps/cli/src/backup/backup-command.js';
import { catalogOf, spansOf } from '../../../../apps/cli/src/backup/catalog.js';
import { storedFileOf } from '../../../../apps/cli/src/backup/files.js';
import { openState } from '../../../../apps/cli/src/backup/stored-state.js';
import { drawPlan } from '../../src/index.js';
import { connectClient } from '../../src/machines/connect-client.js';
import { createSimulatedCluster } from '../../src/machines/simulated-cluster.js';
import { startCluster, stopCluster, waitUntil } from '../../src/runner/start-and-stop.js';
import { SimulatedClock } from '../../src/world/simulated-clock.js';
import { World } from '../../src/world/world.js';
import { FaultyDestination } from './faulty-destination.js';

const dayMs = 86_400_000;
const keepMs = 14 * dayMs;
const users = Array.from({ length: 30 }, (_, index) => `user:${index}`);

export type Fault = keyof Weeks['faults'];

export class Weeks {
  readonly #world = new World();
  readonly #trueClock = new SimulatedClock(this.#world, { skewMs: 0, rate: 1 });
  readonly #seed;
  readonly #random;
  readonly #cluster;
  readonly #destination;
  readonly #client;
  readonly #writtenMs = new Map<string, number>();
  /** The writes of the counter, by the nodes' wall clocks. */
  readonly #writes: { beganMs: number; acknowledgedMs?: number }[] = [];
  readonly #problems: string[] = [];
  readonly #log: string[] = [];
  #follower: { kill(): Promise<unknown> } | undefined;
  #clients = 0;
  #nodesAheadMs = 0;
  #followerAheadMs = 0;
  #isMadeAnew = false;
  #isOver = false;
  deletedFiles = 0;

  readonly faults = {
    'failing destination': async () => {
      this.#destination.failureRate = 0.2;
      await this.#follow();
      await this.#world.sleep(25_000);
      this.#destination.failureRate = 0;
    },
    'refused deletes': async () => {
      const exports = async () => [...(await this.#destination.sound.list('export'))].length;
      await this.#follower?.kill();
      this.#destination.refusesDeletes = true;
      const before = await exports();
      await this.#follow();
      await this.#world.sleep(70_000);
      assert.equal(await exports(), before + 1, 'a refused delete caused another export');
      this.#destination.refusesDeletes = false;
    },
    'killed follower': async () => {
      await this.#follow();
      await this.#world.sleep(this.#random.below(1_500));
      await this.#follow();
    },
    'run by hand': async () => assert.equal(await this.#run({}), 0),
    "follower's clock": async () => {
      this.#followerAheadMs = this.#random.pick([-40 * dayMs, -5_000, 40 * dayMs]);
      await this.#follow();
      await this.#world.sleep(15_000);
      this.#followerAheadMs = 0;
    },
    "nodes' clocks": async () => {
      const aheadMs = this.#random.pick([600_000, 100 * dayMs]);
      for (const byMs of [aheadMs, -aheadMs]) {
        this.#nodesAheadMs += byMs;
        for (const { clock } of this.#cluster.machines) clock.jump(byMs);
        await this.#world.sleep(15_000);
      }
    },
    'replaced disks': async () => {
      await this.#follower?.kill();
      for (const machine of this.#cluster.machines) {
        await machine.loseDisk({ hasSameFlags: true });
        machine.start();
        await this.#until('the disk is rebuilt', () => machine.isServing && !machine.isDoubtful);
      }
      for (const machine of this.#cluster.machines) await machine.stop();
      await startCluster(this.#cluster.machines, this.#world);
      await this.#follow();
    },
    wipe: async () => {
      await this.#world.sleep(10_000);
      for (const key of users) await Promise.all([this.#client.delete(key), this.#world.sleep(200)]);
      await this.#follow();
      await this.#world.sleep(5_000);
      assert.match((await this.#open(undefined)).warnings.join(), /only 1 key,.* with 31 keys/);
      await this.#fill();
    },
  };

  constructor(seed: number) {
    const world = this.#world;
    const plan = drawPlan(seed, { nodes: 3, profile: 'mixed' });
    this.#seed = seed;
    this.#random = createSeededRandom(seed);
    this.#cluster = createSimulatedCluster(plan, { world, bug: undefined });
    this.#client = this.#connect();
    this.#destination = new FaultyDestination({
      random: this.#random,
      sleep: (ms) => world.sleep(ms),
      onWritten: (name) => {
        if (this.#isMadeAnew) this.#problems.push(`another cluster stored ${name}`);
        this.#writtenMs.set(name, this.#trueClock.nowMs());
      },
      onDeleted: (name) => {
        const writtenMs = this.#writtenMs.get(name)!;
        // A file that did not read back is deleted at once.
        if (this.#trueClock.nowMs() - writtenMs < 1_000) return;
        // The last marks of a day are stored after the clocks have skipped.
        const ageMs =
          this.#trueClock.nowMs() - Math.min(writtenMs, storedFileOf(name)?.marks?.atMs ?? Infinity);
        if (this.#isMadeAnew || ageMs < keepMs) this.#problems.push(`${name} was deleted early`);
        this.deletedFiles += 1;
      },
    });
  }

  /** Goes through the faults, and makes the cluster anew at the end. Returns the problems. */
  async run(faults: readonly Fault[]): Promise<string[]> {
    await this.#world.run(async () => {
      await startCluster(this.#cluster.machines, this.#world);
      await this.#fill();
      const counting = this.#count();
      try {
        await this.#world.sleep(1_000);
        await this.#follow();
        for (const fault of faults) await this.#day(fault);
        // No pause counts for more than a usual one, so only the last day's export is sure to find files that are old enough.
        await this.#world.sleep(30_000);
        await this.#makeAnew();
      } catch (error) {
        this.#problems.push([String(error), ...this.#log.slice(-15)].join('\n'));
      }
      this.#isOver = true;
      await Promise.all([counting, this.#follower?.kill()]);
      await this.#client.close();
      await stopCluster({ ...this.#cluster, clients: [] }, this.#world);
    });
    return [...this.#problems, ...this.#world.defects.map(({ message }) => message)];
  }

  async #day(fault: Fault): Promise<void> {
    this.#log.push(`== ${fault}`);
    await this.faults[fault]();
    await this.#world.sleep(30_000);
    await this.#checkRestore(this.#wallMs() - 11_000);
    for (const { fromMs, toMs } of spansOf(catalogOf(await this.#destination.sound.list())))
      for (const share of [0, this.#random.float(), 1])
        await this.#checkRestore(fromMs + Math.floor(share * (toMs - fromMs)));
    const skippedMs = (3 + 3 * this.#random.float()) * dayMs;
    for (const clock of [this.#trueClock, ...this.#cluster.machines.map((machine) => machine.clock)])
      clock.jump(Math.round(skippedMs));
    const written = this.#writes.length;
    await this.#until('the nodes follow their clocks', () =>
      this.#writes.slice(written).some((write) => write.acknowledgedMs),
    );
  }

  async #makeAnew(): Promise<void> {
    const { machines } = this.#cluster;
    for (const machine of machines) await machine.loseDisk({ hasSameFlags: true });
    await this.#world.sleep(10_000);
    this.#isMadeAnew = true;
    await startCluster(machines, this.#world);
    await this.#world.sleep(15_000);
    assert.match(String(await this.#run({ keep: 1_000 })), /another cluster/);
    assert.equal((await this.#restore(undefined)).size, users.length + 1);
  }

  async #checkRestore(atMs: number): Promise<void> {
    const count = Number((await this.#restore(atMs)).get('counter'));
    const write = this.#writes[count]!;
    const next = this.#writes.slice(count + 1).find((each) => each.acknowledgedMs);

    const fromMs = write.beganMs - 1_000;
    const toMs = (next?.acknowledgedMs ?? Infinity) + 3_000;
    // If the clocks were set back between the two writes, the value was current both before and after that.
    const isRight = fromMs > toMs ? atMs >= fromMs || atMs <= toMs : atMs >= fromMs && atMs <= toMs;
    assert(
      isRight,
      `the state for ${new Date(atMs).toISOString()} was written ${atMs - write.beganMs} ms before that`,
    );
  }

  #open(atMs: number | undefined) {
    const reading = {
      destination: this.#destination.sound,
      signal: new AbortController().signal,
      prefix: undefined,
      describeTarget: () => Promise.resolve(undefined),
      beginPhase: () => ({ update: () => undefined, report: () => Promise.resolve(), stop: () => undefined }),
    };
    return openState(reading, { atMs, isConsistent: false }, this.#trueClock.nowMs());
  }

  async #restore(atMs: number | undefined): Promise<Map<string, string>> {
    const entries = new Map<string, string>();
    for await (const records of (await this.#open(atMs)).records())
      for (const { key, value } of records) entries.set(String(key), String(value));
    return entries;
  }

  /** Kills the follower, and starts one that is restarted whenever it ends, as under systemd. */
  async #follow(): Promise<void> {
    await this.#follower?.kill();
    const killed = new AbortController();
    const supervise = async (): Promise<void> => {
      for (;;) {
        this.#log.push(`ended: ${await this.#run({ follow: true, keep: keepMs }, killed.signal)}`);
        if (killed.signal.aborted) return;
        await this.#world.sleep(5_000);
      }
    };
    const ended = supervise();
    this.#follower = {
      kill() {
        killed.abort();
        return ended;
      },
    };
  }

  /** Returns the exit code, or the text of the error. */
  async #run(options: object, signal = new AbortController().signal): Promise<number | string> {
    const client = this.#connect();
    const out = { line: (text: string) => Promise.resolve(this.#log.push(text)) };
    const io = {
      nowMs: () => this.#trueClock.nowMs() + this.#followerAheadMs,
      sleep: (ms: number, until: AbortSignal) => this.#world.sleep(ms).then(() => until.throwIfAborted()),
      crypto: { randomUUID: () => Buffer.from(this.#random.bytes(16)).toString('hex') },
    };
    const global = { endpoints: this.#cluster.machines.map(({ host }) => host) };
    const context = { client, io, options, global, signal, out, err: out };
    const result = await backUp(context as never, this.#destination.open(signal)).catch(String);
    await client.close();
    return result;
  }

  async #count(): Promise<void> {
    while (!this.#isOver) {
      const count = this.#writes.push({ beganMs: this.#wallMs() }) - 1;
      const result = await this.#client.put('counter', String(count)).catch(() => undefined);
      if (result !== undefined) this.#writes[count]!.acknowledgedMs = this.#wallMs();
      await this.#world.sleep(700);
    }
  }

  #fill() {
    return Promise.all(users.map((key) => this.#client.put(key, 'value')));
  }

  #connect() {
    const ports = { ...this.#cluster, world: this.#world };
    return connectClient({ seed: this.#seed, number: this.#clients++ }, ports, {
      keyEncoding: 'binary',
      valueEncoding: 'binary',
    });
  }

  #wallMs(): number {
    return this.#trueClock.nowMs() + this.#nodesAheadMs;
  }

  async #until(what: string, isSo: () => boolean): Promise<void> {
    assert(await waitUntil(isSo, { withinMs: 60_000, world: this.#world }), `timed out until ${what}`);
  }
}
