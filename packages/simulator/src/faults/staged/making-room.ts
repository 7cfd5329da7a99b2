/**
 * Commits that delete and put, under a full quota or on full nodes (rule *Making room*). The checker `full` demands that one which frees
 * more than it stores passes, that each is applied whole or not at all, and that no race of them lets a full place grow.
 */
import type { KvClient } from '@kv/client';
import { hasCode } from '@kv/errors';
import { homeOrders } from '@kv/membership';

import { partitionOf } from '../../history/partition-of.js';
import { ledgerPrefix } from '../../plan/plan.js';
import { roomQuotaPrefix } from '../../plan/quota-profiles.js';
import type { Undo } from '../fault.js';
import type { Stage } from './stage.js';

/** A commit that deletes one key, and puts a value of this length under another. */
interface Swap {
  readonly deleted: string;
  readonly put: string;
  readonly length: number;
  /** The value that the put would replace is deleted after the commit has measured it. */
  readonly isOvertaken?: boolean;
}

/** The other plays fill the nodes. */
const quotaShare = 0.4;
const rounds = 6;
const jobLength = 4_000;
const noteLength = 500;
const documentLength = 2_000;
/** These values are never deleted, and keep every node above `lowLimitBytes`. */
const ballast = { keys: 24, length: 8_000 };
const lowLimitBytes = 16 * 1024;
/** Every member has heard the headroom of the others after this time. */
const probedMs = 3_000;
/** A key counts with this many bytes beside its name and value. */
const keyOverheadBytes = 48;

export async function makeRoom(stage: Stage): Promise<Undo> {
  const isQuota = stage.between(0, 1) < quotaShare;
  const endpoints = stage.members.map(({ host }) => host);
  // A client that keeps the order of its calls would not let its commits race.
  const client = stage.createClient(endpoints, { isOrdering: false });
  const play = new Play(
    stage,
    client.unrecorded,
    `${isQuota ? roomQuotaPrefix : ledgerPrefix}${stage.nowMs}:`,
  );
  const { memoryBytesMax } = stage.members[0]!;
  await play.fill();
  if (!isQuota) await resize(stage, lowLimitBytes);
  for (let round = 0; round < rounds; round += 1) await play.runRound(round);
  if (!isQuota) await resize(stage, memoryBytesMax);
  await client.close();
  return stage.end;
}

class Play {
  readonly #stage: Stage;
  readonly #client: KvClient;
  readonly #prefix: string;
  readonly #keys = new Set<string>();

  constructor(stage: Stage, client: KvClient, prefix: string) {
    this.#stage = stage;
    this.#client = client;
    this.#prefix = prefix;
  }

  async fill(): Promise<void> {
    const lengths = new Map<string, number>();
    for (let index = 0; index < ballast.keys; index += 1) lengths.set(`ballast${index}`, ballast.length);
    for (let round = 0; round < rounds; round += 1) {
      for (const name of ['job', 'shared job']) lengths.set(`${name}${round}`, jobLength);
      for (const name of ['note', 'small']) lengths.set(`${name}${round}`, noteLength);
      lengths.set(`document${round}`, documentLength);
    }
    const options = { ifAbsent: true, ignoreQuota: true };
    await Promise.all(
      lengths
        .entries()
        .map(([name, length]) => this.#client.put(this.#keyOf(name), '.'.repeat(length), options)),
    );
    await this.#stage.sleep(probedMs);
  }

  async runRound(round: number): Promise<void> {
    const stage = this.#stage;
    const swap = (deleted: string, put: string, length: number): Swap => ({
      deleted: this.#keyOf(`${deleted}${round}`),
      put: this.#keyOf(`${put}${round}`),
      length,
    });
    const drain = swap('job', 'result', jobLength / 2);
    const mustPass = this.#placesOf(drain.put).every((place) =>
      this.#placesOf(drain.deleted).includes(place),
    );
    await this.#judge([drain], mustPass);
    await this.#judge([swap('small', 'large', jobLength)]);
    // Only one of these frees the job.
    const undo = stage.delaySteps('prepare', 20);
    await this.#judge(['a', 'b', 'c'].map((name) => swap('shared job', name, jobLength - noteLength)));
    await undo();
    await this.#judge([{ ...swap('note', 'document', documentLength + 10), isOvertaken: true }]);
  }

  /** Runs the commits at once, and compares what is stored before and after them. */
  async #judge(swaps: readonly Swap[], mustPass = false): Promise<void> {
    const before = await this.#lengths();
    for (const { put, isOvertaken } of swaps) if (isOvertaken === true) before.delete(put);
    const results = await Promise.all(
      swaps.map((swap) => (swap.isOvertaken === true ? this.#commitOvertaken(swap) : this.#commit(swap))),
    );
    const after = await this.#lengths();
    const object = (message: string): void =>
      this.#stage.object('full', `${message}: ${JSON.stringify(swaps)}`);
    if (mustPass && !results[0]!) object('a commit that frees more than it stores was refused');
    if (swaps.length === 1) {
      const [{ deleted, put }] = swaps as [Swap];
      if (after.has(deleted) === results[0] || after.has(put) !== results[0])
        object('a commit was not applied whole or not at all');
    }
    const bytesBefore = this.#bytesByPlace(before);
    for (const [place, bytes] of this.#bytesByPlace(after))
      if (bytes > (bytesBefore.get(place) ?? 0)) object(`commits have let the full ${place} grow`);
  }

  async #commitOvertaken(swap: Swap): Promise<boolean> {
    const read = this.#stage.holdSteps('confirm', swap.put);
    const result = this.#commit(swap);
    await Promise.race([read.reached, result]);
    const prepare = this.#stage.holdSteps('prepare', swap.put);
    read.release();
    await Promise.race([prepare.reached, result]);
    await this.#client.commit({ writes: [{ type: 'delete', key: swap.put }] });
    prepare.release();
    return result;
  }

  /** Returns whether the commit was applied. */
  async #commit({ deleted, put, length }: Swap): Promise<boolean> {
    const writes = [
      { type: 'delete', key: deleted },
      { type: 'put', key: put, value: '.'.repeat(length) },
    ] as const;
    try {
      return (await this.#client.commit({ writes })).applied;
    } catch (error) {
      if (!hasCode(error, 'memory-full')) throw error;
      return false;
    }
  }

  async #lengths(): Promise<Map<string, number>> {
    const lengths = new Map<string, number>();
    const read = async (key: string): Promise<void> => {
      const entry = await this.#client.getEntry(key);
      if (entry !== undefined) lengths.set(key, entry.value.length);
    };
    await Promise.all([...this.#keys].map(read));
    return lengths;
  }

  #bytesByPlace(lengths: ReadonlyMap<string, number>): Map<string, number> {
    const bytes = new Map<string, number>();
    for (const [key, length] of lengths) {
      for (const place of this.#placesOf(key))
        bytes.set(place, (bytes.get(place) ?? 0) + keyOverheadBytes + key.length + length);
    }
    return bytes;
  }

  /** Names the quota or the nodes that the key counts against. */
  #placesOf(key: string): string[] {
    if (key.startsWith(roomQuotaPrefix)) return ['quota'];
    const lists = homeOrders(this.#stage.view);
    return lists[partitionOf(key, lists.length)]!.map((member) => `member ${member}`);
  }

  #keyOf(name: string): string {
    const key = this.#prefix + name;
    this.#keys.add(key);
    return key;
  }
}

/** Restarts the nodes in turn with another memory limit. */
async function resize(stage: Stage, memoryBytesMax: number): Promise<void> {
  for (const machine of stage.members) {
    await machine.restartWith({ memoryBytesMax });
    await stage.until(() => machine.isServing, probedMs);
    await stage.sleep(probedMs / 3);
  }
  await stage.sleep(probedMs);
}
