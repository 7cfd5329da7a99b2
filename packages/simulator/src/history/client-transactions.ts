/** Runs a simulated client's operations on the keys that transactions use, and records them in the history of those keys. */
import { type Commit, type CommitWrite, isKvError, type KvClient, type Transaction } from '@kv/client';
import { createSeededRandom } from '@kv/testing';
import type { SerialOperation, SerialRead, SerialWrite } from '@kv/testing/checkers';

import { accounts, serialKeys, twinOf } from '../plan/draw-transactions.js';
import { keyUseOf, type PlannedOperation } from '../plan/plan.js';
import type { World } from '../world/world.js';
import type { Limits } from './client-updates.js';
import type { EvidenceCollector } from './evidence.js';
import type { PlannedIncrements } from './planned-increments.js';
import { holdKeys, readAtomically } from './planned-reads.js';
import { serialValueOf } from './planned-value.js';

export interface ClientTransactionsPorts {
  readonly client: KvClient;
  readonly world: World;
  readonly evidence: EvidenceCollector;
  /** Sleeps on the client's own timers. */
  sleep(delayMs: number): Promise<void>;
}

/** The function of an `update` takes this long besides its read. */
const updateRunMs = 20;

/** What an operation has found and done so far. */
interface Facts {
  kind: SerialOperation['kind'];
  reads: readonly SerialRead[];
  writes: readonly SerialWrite[];
  isRefused?: boolean;
  failedKeys?: readonly string[];
  previous?: string | undefined;
}

export class ClientTransactions {
  readonly #host: string;
  readonly #ports: ClientTransactionsPorts;
  /** The entries that this client saw last. Its checks expect them. */
  readonly #seen = new Map<string, SerialRead['entry']>();

  constructor(host: string, ports: ClientTransactionsPorts) {
    this.#host = host;
    this.#ports = ports;
  }

  /** Rejects if the operation fails. */
  run(operation: PlannedOperation, limits: Limits): Promise<void> {
    const { id, kind, key } = operation;
    const name = `${kind} ${id} on ${key}`;
    if (kind === 'get') return this.#record(name, (facts) => this.#get(operation, limits, facts));
    if (kind === 'hold') return holdKeys(this.#ports.client, operation, limits);
    if (kind === 'atomic-read')
      return this.#record(name, async (facts) => {
        facts.reads = await readAtomically(this.#ports.client, operation, limits);
      });
    if (kind === 'update') return this.#record(name, (facts) => this.#update(operation, limits, facts));
    if (kind === 'audit') return this.#record(name, (facts) => this.#audit(limits, facts));
    if (keyUseOf(key) === 'account')
      return this.#record(name, (facts) => this.#transfer(operation, limits, facts));
    if (kind === 'put' || kind === 'delete')
      return this.#record(name, (facts) => this.#write(operation, limits, facts));
    return this.#commit(operation, limits);
  }

  async #record(name: string, act: (facts: Facts) => Promise<void>): Promise<void> {
    const { world, evidence } = this.#ports;
    const beganMs = world.nowMs;
    const facts: Facts = { kind: 'atomic', reads: [], writes: [] };
    let outcome: SerialOperation['outcome'] = 'ok';
    try {
      await act(facts);
      if (facts.isRefused === true) outcome = 'not-applied';
    } catch (error) {
      outcome = (isKvError(error) ? error.outcome : undefined) ?? 'unknown';
      throw error;
    } finally {
      evidence.serial.push({
        ...facts,
        name: `${name} of ${this.#host}`,
        beganMs,
        endedMs: world.nowMs,
        outcome,
      });
      world.trace.line(
        world.nowMs,
        this.#host,
        () => `${name}: ${outcome} ${JSON.stringify(facts, bigIntsAsText)}`,
      );
    }
  }

  async #get(
    { key, level }: Pick<PlannedOperation, 'key' | 'level'>,
    limits: Limits,
    facts: Facts,
  ): Promise<void> {
    const entry = await this.#ports.client.getEntry(key, { ...limits, consistency: level });
    facts.reads = [{ key, entry }];
    if (level === 'one') facts.kind = 'weak';
    else this.#seen.set(key, entry);
  }

  async #write(
    { id, kind, key, level, ttlMs, valueBytes }: PlannedOperation,
    limits: Limits,
    facts: Facts,
  ): Promise<void> {
    const { client } = this.#ports;
    const write = { key, value: kind === 'put' ? serialValueOf({ id, valueBytes }) : undefined, ttlMs };
    Object.assign(facts, { kind: 'plain', writes: [write] });
    const options = { ...limits, consistency: level };
    const { version, previous } = await (write.value === undefined
      ? client.delete(key, options)
      : client.put(key, write.value, { ...options, ttlMs: ttlMs || undefined }));
    facts.writes = [{ ...write, version }];
    facts.previous = typeof previous === 'string' ? previous : undefined;
  }

  /** Most commits first read the keys that they check, or nearly all checks would fail. */
  async #commit(operation: PlannedOperation, limits: Limits): Promise<void> {
    const { id, kind, commit } = operation;
    const { increments } = this.#ports.evidence;
    const { checked, writes, overflowing } = shapeOf(operation, increments);
    if (commit === undefined && kind !== 'check-absent' && id % 4 !== 0) {
      const read = (key: string) =>
        this.#record(`the read of ${key} for ${id}`, (own) =>
          this.#get({ key, level: 'quorum' }, limits, own),
        );
      await Promise.all(checked.map(read));
    }
    const reads =
      commit?.checks ??
      checked.map((key) => ({
        key,
        entry: kind === 'check-absent' ? undefined : this.#seen.get(key),
      }));
    await this.#record(
      `${kind} ${id} on ${[...checked, '>', ...writes.map(({ key }) => key)].join(' ')}`,
      async (own) => {
        Object.assign(own, { reads, writes });
        const checks = reads.map(({ key, entry }) =>
          entry === undefined
            ? ({ key, ifAbsent: true } as const)
            : { key, ifVersion: entry.version as never },
        );
        const sent = { checks, writes: writes.map(commitWriteOf) };
        if (overflowing === undefined) await this.#send(sent, limits, own);
        else await this.#sendOverflow(sent, overflowing, limits, own);
      },
    );
  }

  async #send(commit: Commit, limits: Limits, facts: Facts): Promise<void> {
    const { client, evidence } = this.#ports;
    const result = await client.commit(commit, limits);
    facts.isRefused = !result.applied;
    if (!result.applied) {
      facts.failedKeys = result.failedKeys.map(String);
      return;
    }
    const sums = [...(result.sums ?? [])];
    facts.writes = facts.writes.map((write, index) => ({
      ...write,
      value: write.by === undefined ? write.value : String(sums.shift()),
      version: result.versions[index],
    }));
    evidence.increments.positiveKey =
      facts.writes.find(({ by }) => by !== undefined)?.key ?? evidence.increments.positiveKey;
  }

  /** Adds an increment that must fail the whole commit. */
  async #sendOverflow(commit: Commit, key: string, limits: Limits, facts: Facts): Promise<void> {
    const writes = [...commit.writes!, { type: 'increment', key, by: 2n ** 63n - 1n } as const];
    try {
      await this.#send({ ...commit, writes }, limits, facts);
    } catch (error) {
      if (!isKvError(error) || error.reason !== 'counter-overflow' || error.key !== key) throw error;
      facts.isRefused = true;
    }
    if (facts.isRefused !== true)
      this.#ports.evidence.object(
        'serial-order',
        key,
        'a commit is applied although its increment overflows',
      );
  }

  /** Each attempt writes values of its own, and one that failed is recorded as not applied. Only an export that it overlapped may show them. */
  async #transfer({ id, key }: PlannedOperation, limits: Limits, facts: Facts): Promise<void> {
    const other = accounts[(accounts.indexOf(key) + 1 + (id % (accounts.length - 1))) % accounts.length]!;
    let attempts = 0;
    const { client, world, evidence } = this.#ports;
    const beganMs = world.nowMs;
    await client.transaction(async (tx) => {
      if (facts.writes.length > 0) {
        const name = `attempt ${attempts} of transfer ${id}`;
        evidence.serial.push({ ...facts, name, beganMs, endedMs: world.nowMs, outcome: 'not-applied' });
      }
      attempts += 1;
      facts.writes = [];
      facts.reads = await readAll(tx, [key, other]);
      facts.writes = facts.reads.map((read, index) => {
        const value = `${balanceOf(read) + (index === 0 ? -1 : 1) * (1 + (id % 97))} by ${id}.${attempts}`;
        tx.put(read.key, value);
        return { key: read.key, value, ttlMs: 0 };
      });
    }, limits);
  }

  /** The function of `update` is not told the version that it has read, so it reads the entry again. That also makes it lose often. */
  async #update({ id, key }: PlannedOperation, limits: Limits, facts: Facts): Promise<void> {
    const { client, evidence } = this.#ports;
    const state = { attempts: 0, isOutdated: false };
    const change = async (value: string | undefined): Promise<string> => {
      facts.writes = [];
      const entry = await client.getEntry(key, { ...limits, consistency: 'linearizable' });
      await this.#ports.sleep(updateRunMs);
      state.attempts += 1;
      state.isOutdated = entry?.value !== value;
      const written = `v${id}.${state.attempts}`;
      Object.assign(facts, { reads: [{ key, entry }], writes: [{ key, value: written, ttlMs: 0 }] });
      return written;
    };
    await client.update(key, change, limits);
    if (state.isOutdated)
      evidence.object('serial-order', key, 'an update is applied although its key had changed');
  }

  async #audit(limits: Limits, facts: Facts): Promise<void> {
    const { client, evidence } = this.#ports;
    facts.reads = await client.transaction((tx) => readAll(tx, accounts), limits);
    const sum = facts.reads.reduce((total, read) => total + balanceOf(read), 0);
    if (sum !== 0) evidence.object('accounts', undefined, `the accounts add up to ${sum}, and not to 0`);
  }
}

/** Returns the keys that a commit checks, and its writes. A commit now and then writes a key that nobody reads, so only a sweep can settle it. */
function shapeOf(
  { id, kind, key, ttlMs, commit, valueBytes }: PlannedOperation,
  increments: PlannedIncrements,
): {
  checked: string[];
  writes: SerialWrite[];
  /** A counter that the commit makes overflow. */
  overflowing?: string | undefined;
} {
  if (commit !== undefined) {
    const writes = commit.written.map((written) => ({ key: written, value: `v${id}`, ttlMs }));
    return { checked: commit.checks.map((check) => check.key), writes };
  }
  const random = createSeededRandom(id);
  const writeOf = (written: string): SerialWrite => ({
    key: written,
    // Two of the largest values would not fit into one commit.
    value:
      random.float() < 0.1 ? undefined : serialValueOf({ id, valueBytes: written === key ? valueBytes : 0 }),
    ttlMs,
  });
  if (kind === 'check-absent') return { checked: [key, twinOf(key)], writes: [] };
  if (kind === 'deposit') {
    const markers = random.float() < 0.7 ? [`serial of ${id}`] : [];
    return { checked: markers, writes: [...markers.map(writeOf), increments.next()] };
  }
  if (kind !== 'commit') return { checked: [key], writes: [writeOf(key)] };
  const written = serialKeys.filter((each) => random.float() < (each === key ? 0.9 : 0.5));
  if (random.float() < 0.3) written.push(`serial of ${id}`);
  const checked = serialKeys.filter(() => random.float() < 0.45);
  const writes = written.map(writeOf);
  const added = increments.draw(random);
  if (added.length === 0)
    return { checked, writes, overflowing: random.float() < 0.1 ? increments.positiveKey : undefined };
  return { checked, writes: [...writes, ...added] };
}

function commitWriteOf({ key, value, by, ttlMs }: SerialWrite): CommitWrite<string, string> {
  if (by !== undefined) return { type: 'increment', key, by };
  return value === undefined
    ? { type: 'delete', key }
    : { type: 'put', key, value, ttlMs: ttlMs || undefined };
}

function bigIntsAsText(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}

function readAll(tx: Transaction, keys: readonly string[]): Promise<SerialRead[]> {
  return Promise.all(
    keys.map(async (key) => ({ key, entry: (await tx.getEntry(key)) as SerialRead['entry'] })),
  );
}

function balanceOf({ entry }: SerialRead): number {
  return Number.parseInt(entry?.value ?? '0');
}
